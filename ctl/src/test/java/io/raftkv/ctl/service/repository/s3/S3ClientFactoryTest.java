package io.raftkv.ctl.service.repository.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class S3ClientFactoryTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ".corp.test | s3.corp.test | true",
                "corp.test | s3.corp.test | true",
                "localhost, *.corp.test | s3.corp.test | true",
                "S3.Corp.Test | s3.corp.test | true",
                "* | s3.corp.test | true",
                "10.0.0.7 | 10.0.0.7 | true",
                "corp.test | s3.mycorp.test | false",
                "10.0.0.7 | 10x0.0.7 | false",
                "'' | s3.corp.test | false",
            })
    void shouldBypassProxyForNoProxyHosts(String variable, String host, boolean directly) {
        assertThat(S3ClientFactory.nonProxyHosts(Map.of("no_proxy", variable)).stream()
                        .anyMatch(host::matches))
                .isEqualTo(directly);
    }
}

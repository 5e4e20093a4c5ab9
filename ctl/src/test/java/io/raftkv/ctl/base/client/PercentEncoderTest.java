package io.raftkv.ctl.base.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.http.codec.PercentEncoding;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that keys and parameters reach their reader unchanged. */
final class PercentEncoderTest {
    @Test
    void shouldEncodeEveryByteOfAKeyAsTheAgentDecodesIt() {
        byte[] key = new byte[256];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) i;
        }

        String path = URI.create(PercentEncoder.encodePath(key)).getRawPath();

        assertThat(PercentEncoding.decode(path, "/keys/".length(), path.length(), false)
                        .unsafeArray())
                .isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource({"., %2E", "../.././a/.., %2E%2E/%2E%2E/%2E/a/%2E%2E", ".a/b./...//c.d/, .a/b./...//c.d/", "%2F, %252F"})
    void shouldEncodeOnlyTheDotsThatAProxyWouldResolve(String key, String path) {
        assertThat(PercentEncoder.encodePath(key.getBytes(UTF_8))).isEqualTo("/keys/" + path);
    }

    @Test
    void shouldEncodeASettingAsARepositoryAddressDecodesIt() {
        String file = "/etc/Größe 1+1&a=100%.pem";

        assertThat(new RepositoryAddress("s3://b?ca_file=" + PercentEncoder.encodeQuery(file)).settings())
                .containsEntry("ca_file", file);
    }
}

package io.raftkv.ctl.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class FindingCodeTest {
    @ParameterizedTest
    @EnumSource
    void shouldNameAnExistingRunbook(FindingCode code) {
        assertThat(Stream.of("../runbooks", "../runbooks/alerts")
                        .map(directory -> Path.of(directory, code.runbook() + ".md")))
                .anyMatch(Files::exists);
    }
}

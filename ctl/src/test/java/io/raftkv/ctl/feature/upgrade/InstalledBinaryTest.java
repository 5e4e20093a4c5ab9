package io.raftkv.ctl.feature.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which nodes a rollback selects after an upgrade that did not finish. */
final class InstalledBinaryTest {
    private static final InstalledBinary UPGRADED = node("node1", "1.10.0", "1.9.0");

    private static InstalledBinary node(String id, String version, String previous) {
        return new InstalledBinary(id, version, Optional.of(version), Optional.ofNullable(previous));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"1.8.0", "1.10.0"})
    void shouldSkipANodeThatAlreadyRunsThePreviousVersion(String previous) {
        assertThat(InstalledBinary.toRollBack(List.of(UPGRADED, node("node2", "1.9.0", previous))))
                .containsExactly("node1");
    }

    @Test
    void shouldSelectANodeThatJoinedWithTheNewVersion() {
        assertThat(InstalledBinary.toRollBack(List.of(UPGRADED, node("node2", "1.10.0", null))))
                .containsExactly("node1", "node2");
    }
}

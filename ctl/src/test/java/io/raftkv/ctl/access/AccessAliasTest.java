package io.raftkv.ctl.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessAliasTest {
    /** The context does not exist, so the command fails before it contacts a node. */
    @ParameterizedTest
    @CsvSource({"enable, enable", "close, enable", "disable, disable", "open, disable"})
    void shouldAuditBothSpellingsUnderOneName(String typed, String recorded, @TempDir Path home) {
        CtlRun.Setup setup = CtlRun.with(home);

        setup.run("access", typed, "--context", "missing");

        assertThat(setup.run("audit", "list", "--local").out()).contains("access " + recorded);
    }
}

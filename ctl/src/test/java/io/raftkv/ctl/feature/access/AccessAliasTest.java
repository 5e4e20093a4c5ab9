package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessAliasTest {
    /** The context does not exist, so the command fails before it contacts a node. */
    @ParameterizedTest
    @ValueSource(strings = {"access enable", "auth enable", "access disable", "auth disable"})
    void shouldAuditTheCommandAsItWasTyped(String typed, @TempDir Path home) {
        CtlRun.Setup setup = CtlRun.with(home);

        setup.run((typed + " --context missing").split(" "));

        assertThat(setup.run("audit", "list", "--local").out()).contains(typed);
    }
}

package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TokenPreserverTest {
    @Test
    void shouldStateWhetherTheBackupsTokensReturn() {
        // The arguments are the running cluster's ID, the backup's cluster ID, and whether a new ID is assigned,
        // and whether data is replaced.
        assertThat(TokenPreserver.consequence(Optional.of("a"), "a", false, false))
                .contains("current tokens are preserved");
        assertThat(TokenPreserver.consequence(Optional.of("b"), "a", false, false))
                .contains("TOKENS RETURN", "also stay valid");
        assertThat(TokenPreserver.consequence(Optional.empty(), "a", false, false))
                .contains("TOKENS RETURN", "revocations are unknown", "login --host");
        assertThat(TokenPreserver.consequence(Optional.empty(), "a", false, true))
                .contains("taken from the replaced data");
        assertThat(TokenPreserver.consequence(Optional.of("b"), "a", true, false))
                .contains("backup's tokens are discarded");
        assertThat(TokenPreserver.consequence(Optional.empty(), "a", true, false))
                .contains("no token remains valid");
    }
}

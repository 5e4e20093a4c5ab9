package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TokenPreserverTest {
    @Test
    void shouldStateWhetherTheBackupsTokensReturn() {
        // The arguments are the running cluster's ID, the backup's cluster ID, and whether a new ID is assigned.
        assertThat(TokenPreserver.consequence(Optional.of("a"), "a", false)).contains("current tokens are preserved");
        assertThat(TokenPreserver.consequence(Optional.of("b"), "a", false))
                .contains("TOKENS RETURN", "also stay valid");
        assertThat(TokenPreserver.consequence(Optional.empty(), "a", false)).contains("TOKENS RETURN", "login --host");
        assertThat(TokenPreserver.consequence(Optional.of("b"), "a", true)).contains("backup's tokens are discarded");
        assertThat(TokenPreserver.consequence(Optional.empty(), "a", true)).contains("no token remains valid");
    }
}

package io.raftkv.config;

import java.util.List;
import java.util.Optional;

/**
 * The {@code auth} section of the agent's configuration.
 *
 * @param anonymousAdmin whether requests without valid credentials get the admin role
 * @param jwtSecrets the active secret, followed by a second accepted secret during a rotation
 * @param clusterTokens the active token, followed by a second accepted token during a rotation
 */
public record AuthConfig(
        boolean enabled,
        boolean anonymousAdmin,
        List<Secret> jwtSecrets,
        Optional<String> jwtAudience,
        List<Secret> clusterTokens,
        boolean publicStats,
        boolean publicMetrics) {
    public AuthConfig {
        jwtSecrets = List.copyOf(jwtSecrets);
        clusterTokens = List.copyOf(clusterTokens);
    }

    /** Returns the token that this node presents to other members. */
    public Optional<Secret> clusterToken() {
        return clusterTokens.stream().findFirst();
    }
}

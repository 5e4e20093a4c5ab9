package io.raftkv.config;

import java.util.List;
import java.util.Optional;

/**
 * @param anonymousAdmin whether a request without valid credentials is served as an administrator's
 * @param jwtSecrets the one in use, and a second one that is accepted while they are changed
 * @param clusterTokens in the same way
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

    /** The one that this node shows to others. */
    public Optional<Secret> clusterToken() {
        return clusterTokens.stream().findFirst();
    }
}

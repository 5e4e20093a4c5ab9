package io.raftkv.api.node;

import java.util.List;
import java.util.Optional;

/**
 * The response to {@code GET /admin/config}, which lists the node's effective settings.
 *
 * @param file the agent's configuration file, or {@code null}
 * @param doubts warnings about settings that are probably mistakes, and that would prevent a new node from starting
 */
public record ConfigResponse(String nodeId, String file, List<ReportedSetting> settings, List<String> doubts) {
    public ConfigResponse {
        doubts = List.copyOf(doubts);
    }

    /** Returns a setting's value, if it has one. */
    public Optional<String> value(String key) {
        return settings.stream()
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .map(ReportedSetting::value);
    }
}

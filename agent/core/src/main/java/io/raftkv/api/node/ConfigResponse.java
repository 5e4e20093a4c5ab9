package io.raftkv.api.node;

import java.util.List;
import java.util.Optional;

/**
 * {@code GET /admin/config}: the settings that this node is using.
 *
 * @param file that the agent was started with, {@code null} for none
 * @param doubts what is probably not meant as it is taken: a new node would not start with it
 */
public record ConfigResponse(String nodeId, String file, List<ReportedSetting> settings, List<String> doubts) {
    /** Versions 1.0 and 1.1 have no doubts. */
    public ConfigResponse {
        doubts = doubts == null ? List.of() : List.copyOf(doubts);
    }

    /** The value of a key, if it has one. */
    public Optional<String> value(String key) {
        return settings.stream()
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .map(ReportedSetting::value);
    }
}

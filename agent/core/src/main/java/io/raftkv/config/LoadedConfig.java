package io.raftkv.config;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A valid configuration, with its warnings and the source of each setting.
 *
 * @param warnings the problems that do not prevent startup
 * @param doubts the warnings that would prevent a new node from starting
 * @param file the configuration file, if any
 * @param settings every key, with its value and source
 */
public record LoadedConfig(
        AgentConfig config,
        List<String> warnings,
        List<String> doubts,
        Optional<Path> file,
        List<EffectiveSetting> settings) {
    public LoadedConfig {
        warnings = List.copyOf(warnings);
        doubts = List.copyOf(doubts);
        settings = List.copyOf(settings);
    }

    /** Returns the API representation, in which secrets are replaced by fingerprints. */
    public ConfigResponse response() {
        return new ConfigResponse(
                config.raft().nodeId(),
                file.map(path -> path.toAbsolutePath().normalize().toString()).orElse(null),
                settings.stream()
                        .map(setting -> new ReportedSetting(
                                setting.key(),
                                setting.value().orElse(null),
                                setting.source().name().toLowerCase(Locale.ROOT),
                                setting.origin(),
                                setting.perNode()))
                        .toList(),
                doubts);
    }
}

package io.raftkv.config;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A configuration that can be used.
 *
 * @param warnings that do not keep an agent from starting
 * @param doubts those of the warnings that would keep a new node from starting
 * @param file it was read from, if any
 * @param settings every key, with its value and where that comes from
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

    /** As others may see it: of a secret, only its mark. */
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

package io.raftkv.config;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The sources of configuration, in order of precedence.
 *
 * @param flags the command-line settings, by key (such as {@code raft.node_id})
 * @param environment all environment variables; unrelated variables are ignored
 * @param file the optional YAML file; every key can also be set in the environment
 */
public record ConfigSources(Map<String, String> flags, Map<String, String> environment, Optional<Path> file) {
    public ConfigSources {
        flags = Map.copyOf(flags);
        environment = Map.copyOf(environment);
    }
}

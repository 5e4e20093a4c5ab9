package io.raftkv.config;

import java.util.Optional;

/**
 * A configuration key's effective value and its source.
 *
 * @param key the name, such as {@code raft.node_id}
 * @param value the canonical form, so that {@code 64MiB} and {@code 67108864} are equal; for a secret, only a
 *     fingerprint. Empty if there is no value, or if it depends on another host
 * @param origin the file and line, the variable, {@code command line} or {@code default}
 * @param perNode whether the value is expected to differ between nodes
 */
public record EffectiveSetting(
        String key, Optional<String> value, SettingSource source, String origin, boolean perNode) {}

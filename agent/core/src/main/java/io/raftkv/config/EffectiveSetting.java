package io.raftkv.config;

import java.util.Optional;

/**
 * One key and what is in force for it.
 *
 * @param key as in {@code raft.node_id}
 * @param value in one canonical form, so that {@code 64MiB} and {@code 67108864} are equal. Of a secret, only a
 *     mark that tells two secrets apart. Empty if there is no value, or if it depends on another machine
 * @param origin file and line, variable or {@code command line}; {@code default} where nobody set it
 * @param perNode whether the nodes of a cluster are expected to differ in it
 */
public record EffectiveSetting(
        String key, Optional<String> value, SettingSource source, String origin, boolean perNode) {}

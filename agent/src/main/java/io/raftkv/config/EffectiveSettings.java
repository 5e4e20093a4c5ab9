package io.raftkv.config;

import io.raftkv.config.ConfigKeys.ConfigKey;
import io.raftkv.config.Settings.Setting;
import io.raftkv.config.Settings.SettingSource;
import io.raftkv.config.Values.SettingText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Every key with what is in force for it, in the order of the table. */
public final class EffectiveSettings {
    private static final String DEFAULT = "default";

    private EffectiveSettings() {}

    /**
     * @param derived values of keys whose default depends on the machine or on other keys; those without are left empty
     */
    static List<EffectiveSetting> of(Map<String, Setting> byKey, Map<ConfigKey<?>, String> derived) {
        List<EffectiveSetting> all = new ArrayList<>();
        for (ConfigKey<?> key : ConfigKeys.all()) {
            Setting setting = byKey.get(key.name());
            all.add(
                    setting == null
                            ? new EffectiveSetting(
                                    key.name(), standard(key, derived), SettingSource.DEFAULT, DEFAULT, key.isPerNode())
                            : new EffectiveSetting(
                                    key.name(),
                                    written(key, setting),
                                    setting.source(),
                                    setting.origin(),
                                    key.isPerNode()));
        }
        return all;
    }

    static Map<ConfigKey<?>, String> derived(AgentConfig config) {
        Map<ConfigKey<?>, String> derived = new HashMap<>(Map.of(
                ConfigKeys.ADVERTISE_HTTP, config.server().advertiseHttp(),
                ConfigKeys.NODE_ID, config.raft().nodeId(),
                ConfigKeys.ADVERTISE_ADDR, config.raft().advertiseAddr()));
        derived.put(ConfigKeys.AUDIT_DIR, config.audit().dir().toString());
        config.auth().clusterToken().ifPresent(token -> derived.put(ConfigKeys.CLUSTER_TOKEN, SettingText.mark(token)));
        config.auth().clusterTokens().stream()
                .skip(1)
                .forEach(token -> derived.put(ConfigKeys.CLUSTER_TOKEN_ALSO, SettingText.mark(token)));
        return derived;
    }

    private static Optional<String> standard(ConfigKey<?> key, Map<ConfigKey<?>, String> derived) {
        return key.defaultText().isEmpty()
                ? Optional.ofNullable(derived.get(key))
                : Optional.of(SettingText.of(key, key.defaultText()));
    }

    private static Optional<String> written(ConfigKey<?> key, Setting setting) {
        if (ConfigKeys.LISTS.contains(key.name())) {
            List<String> elements = setting.elements();
            return elements.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", elements));
        }
        return setting.values().isEmpty()
                ? Optional.empty()
                : Optional.of(SettingText.of(key, setting.values().get(0)));
    }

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
}

package io.raftkv.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Computes the effective value of every key, in {@link ConfigKeys} order. */
public final class EffectiveSettingsResolver {
    private static final String DEFAULT = "default";

    private EffectiveSettingsResolver() {}

    /**
     * Returns the effective settings.
     *
     * @param derived the defaults that depend on the host or on other keys; such a key has no value if it is missing
     *     here
     */
    static List<EffectiveSetting> of(Map<String, RawSetting> byKey, Map<ConfigKey<?>, String> derived) {
        List<EffectiveSetting> all = new ArrayList<>();
        for (ConfigKey<?> key : ConfigKeys.all()) {
            RawSetting setting = byKey.get(key.name());
            all.add(
                    setting == null
                            ? new EffectiveSetting(
                                    key.name(),
                                    defaultValue(key, derived),
                                    SettingSource.DEFAULT,
                                    DEFAULT,
                                    ConfigKeys.isPerNode(key))
                            : new EffectiveSetting(
                                    key.name(),
                                    configuredValue(key, setting),
                                    setting.source(),
                                    setting.origin(),
                                    ConfigKeys.isPerNode(key)));
        }
        return all;
    }

    static Map<ConfigKey<?>, String> derived(AgentConfig config) {
        Map<ConfigKey<?>, String> derived = new HashMap<>(Map.of(
                ConfigKeys.ADVERTISE_HTTP, config.server().advertiseHttp(),
                ConfigKeys.NODE_ID, config.raft().nodeId(),
                ConfigKeys.ADVERTISE_ADDR, config.raft().advertiseAddr()));
        derived.put(ConfigKeys.AUDIT_DIR, config.audit().dir().toString());
        config.auth()
                .clusterToken()
                .ifPresent(token -> derived.put(ConfigKeys.CLUSTER_TOKEN, SettingValueFormatter.fingerprint(token)));
        config.auth().clusterTokens().stream()
                .skip(1)
                .forEach(token -> derived.put(ConfigKeys.CLUSTER_TOKEN_ALSO, SettingValueFormatter.fingerprint(token)));
        return derived;
    }

    private static Optional<String> defaultValue(ConfigKey<?> key, Map<ConfigKey<?>, String> derived) {
        return key.defaultText().isEmpty()
                ? Optional.ofNullable(derived.get(key))
                : Optional.of(SettingValueFormatter.of(key, key.defaultText()));
    }

    private static Optional<String> configuredValue(ConfigKey<?> key, RawSetting setting) {
        if (ConfigKeys.LISTS.contains(key.name())) {
            List<String> elements = setting.elements();
            return elements.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", elements));
        }
        return setting.values().isEmpty()
                ? Optional.empty()
                : Optional.of(SettingValueFormatter.of(key, setting.values().get(0)));
    }
}

package io.raftkv.config;

import io.raftkv.disk.TextFile;
import java.io.ByteArrayInputStream;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One file by itself, perhaps from another machine: only what is written in it, without the environment, the command
 * line and the host name that an agent would add.
 *
 * @param settings every key, written or by default; no value where the default depends on the machine
 * @param notKnown keys whose values come from variables of that machine
 * @param problems that would keep an agent from starting with it
 */
public record ConfigFile(List<EffectiveSetting> settings, Set<String> notKnown, List<ConfigProblem> problems) {
    public ConfigFile {
        settings = List.copyOf(settings);
        notKnown = Set.copyOf(notKnown);
        problems = List.copyOf(problems);
    }

    /** Empty where a key has none, or a blank one. */
    public Optional<String> value(String key) {
        return settings.stream()
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .flatMap(EffectiveSetting::value)
                .filter(value -> !value.isBlank());
    }

    /** Whether the value of a key must not be shown to anybody. */
    public static boolean isSecret(String key) {
        return ConfigKeys.isSecret(key);
    }

    /**
     * @param name for messages
     * @param content the file as it is, in any encoding that {@link TextFile} knows
     */
    public static ConfigFile read(String name, byte[] content) {
        return read(name, TextFile.reader(name, new ByteArrayInputStream(content)));
    }

    /** @param name for messages */
    public static ConfigFile read(String name, Reader text) {
        List<ConfigProblem> problems = new ArrayList<>();
        YamlSettings read = YamlSettings.written(name, text, problems);
        Map<String, RawSetting> known = new HashMap<>(read.settings());
        Set<String> notKnown = new HashSet<>(new TreeSet<>(read.unexpanded()));
        known.keySet().removeAll(notKnown);
        for (ConfigKey<?> key : ConfigKeys.all()) {
            RawSetting setting = known.get(key.name());
            try {
                if (setting != null
                        && !ConfigKeys.LISTS.contains(key.name())
                        && !setting.values().isEmpty()) {
                    SettingFormat.of(key, setting.values().get(0));
                }
            } catch (IllegalArgumentException e) {
                problems.add(new ConfigProblem(setting.origin(), key.name(), e.getMessage()));
                known.remove(key.name());
            }
        }
        return new ConfigFile(EffectiveSettings.of(known, Map.of()), notKnown, problems);
    }
}

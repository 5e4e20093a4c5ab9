package io.raftkv.config;

import io.raftkv.disk.TextEncodingException;
import io.raftkv.disk.TextFileReader;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A configuration file read in isolation, possibly from another host. Environment variables, flags and the host name
 * are not applied.
 *
 * @param settings every key with its configured or default value; no value if the default depends on the host
 * @param notKnown the keys whose values depend on that host's environment variables
 * @param problems the errors that would prevent an agent from starting
 */
public record ConfigFile(List<EffectiveSetting> settings, Set<String> notKnown, List<ConfigProblem> problems) {
    public ConfigFile {
        settings = List.copyOf(settings);
        notKnown = Set.copyOf(notKnown);
        problems = List.copyOf(problems);
    }

    /** Returns a key's value, or empty if it is unset or blank. */
    public Optional<String> value(String key) {
        return settings.stream()
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .flatMap(EffectiveSetting::value)
                .filter(value -> !value.isBlank());
    }

    /** Returns whether a key's value must never be displayed. */
    public static boolean isSecret(String key) {
        return ConfigKeys.isSecret(key);
    }

    /** Returns whether the key's value is a size in bytes. */
    public static boolean isSize(String key) {
        return ConfigKeys.isSize(key);
    }

    /**
     * Parses a file's bytes.
     *
     * @param name the file name to use in messages
     * @param content the raw content, in any encoding that {@link TextFileReader} supports
     */
    public static ConfigFile read(String name, byte[] content) {
        try {
            return read(name, new StringReader(TextFileReader.decode(name, content)));
        } catch (TextEncodingException e) {
            return new ConfigFile(
                    EffectiveSettingsResolver.of(Map.of(), Map.of()),
                    Set.of(),
                    List.of(new ConfigProblem(name, "", e.reason())));
        }
    }

    /**
     * Parses a file's text.
     *
     * @param name the file name to use in messages
     */
    public static ConfigFile read(String name, Reader text) {
        List<ConfigProblem> problems = new ArrayList<>();
        YamlSettingsReader read = YamlSettingsReader.written(name, text, problems);
        Map<String, RawSetting> known = new HashMap<>(read.settings());
        Set<String> notKnown = new HashSet<>(new TreeSet<>(read.unexpanded()));
        known.keySet().removeAll(notKnown);
        for (ConfigKey<?> key : ConfigKeys.all()) {
            RawSetting setting = known.get(key.name());
            try {
                if (setting != null
                        && !ConfigKeys.LISTS.contains(key.name())
                        && !setting.values().isEmpty()) {
                    SettingValueFormatter.of(key, setting.values().get(0));
                }
            } catch (IllegalArgumentException e) {
                problems.add(new ConfigProblem(setting.origin(), key.name(), e.getMessage()));
                known.remove(key.name());
            }
        }
        return new ConfigFile(EffectiveSettingsResolver.of(known, Map.of()), notKnown, problems);
    }
}

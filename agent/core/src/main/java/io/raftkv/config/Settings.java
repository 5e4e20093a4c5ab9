package io.raftkv.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings by key, and how they become values. A setting that cannot be read is recorded as a problem, so that all
 * problems can be reported at once.
 */
public final class Settings {
    private static final String DEFAULT = "default";

    private final Map<String, RawSetting> byKey;
    private final List<ConfigProblem> problems;

    Settings(Map<String, RawSetting> byKey, List<ConfigProblem> problems) {
        this.byKey = byKey;
        this.problems = problems;
    }

    boolean isSet(ConfigKey<?> key) {
        return byKey.containsKey(key.name());
    }

    /** The value that was set, or the default; the default too where what was set cannot be read. */
    <T> T value(ConfigKey<T> key) {
        return optional(key).orElseGet(() -> key.parser().parse(key.defaultText()));
    }

    /** The value that was set; empty where none was, or where it cannot be read. */
    <T> Optional<T> optional(ConfigKey<T> key) {
        RawSetting setting = byKey.get(key.name());
        if (setting == null || setting.values().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(key.parser().parse(setting.values().get(0)));
        } catch (IllegalArgumentException e) {
            addProblem(key, e.getMessage());
            return Optional.empty();
        }
    }

    /** The elements of a list, none when nobody set it. */
    List<String> elements(ConfigKey<String> key) {
        RawSetting setting = byKey.get(key.name());
        return setting == null ? List.of() : setting.elements();
    }

    /** A single value that was set, with what was taken off variables in it. */
    String written(ConfigKey<?> key) {
        return byKey.get(key.name()).written();
    }

    void addProblem(ConfigKey<?> key, String message) {
        RawSetting setting = byKey.get(key.name());
        problems.add(new ConfigProblem(setting == null ? DEFAULT : setting.origin(), key.name(), message));
    }
}

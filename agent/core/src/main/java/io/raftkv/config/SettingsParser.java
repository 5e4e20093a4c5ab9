package io.raftkv.config;

import io.raftkv.api.StopCause;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses raw settings into typed values. Parse errors are collected rather than thrown, so that all problems can be
 * reported at once.
 */
record SettingsParser(Map<String, RawSetting> byKey, List<ConfigProblem> problems) {
    private static final String DEFAULT = "default";

    boolean isSet(ConfigKey<?> key) {
        return byKey.containsKey(key.name());
    }

    /** Returns the configured value, or the default if the key is unset or invalid. */
    <T> T value(ConfigKey<T> key) {
        return optional(key).orElseGet(() -> key.parser().parse(key.defaultText()));
    }

    /** Returns the configured value, or empty if the key is unset or invalid. */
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

    /** Returns the configured value of a key's name as text, or empty if the key is unset or invalid. */
    Optional<String> text(String name) {
        return ConfigKeys.all().stream()
                .filter(key -> key.name().equals(name))
                .findFirst()
                .flatMap(this::optional)
                .map(Object::toString);
    }

    /** Returns a list's elements, or an empty list if the key is unset. */
    List<String> elements(ConfigKey<String> key) {
        RawSetting setting = byKey.get(key.name());
        return setting == null ? List.of() : setting.elements();
    }

    /** Returns a configured scalar, including any quotes and whitespace that were stripped from its variables. */
    String written(ConfigKey<?> key) {
        return byKey.get(key.name()).written();
    }

    void addProblem(ConfigKey<?> key, String message) {
        problems.add(new ConfigProblem(originOf(key), key.name(), message));
    }

    /** Reports a problem with the file that a setting names. */
    void addProblem(ConfigKey<?> key, String message, StopCause cause, Path file) {
        problems.add(new ConfigProblem(originOf(key), key.name(), message, cause, file.toString()));
    }

    private String originOf(ConfigKey<?> key) {
        RawSetting setting = byKey.get(key.name());
        return setting == null ? DEFAULT : setting.origin();
    }
}

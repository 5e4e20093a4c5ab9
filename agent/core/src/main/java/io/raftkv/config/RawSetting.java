package io.raftkv.config;

import java.util.List;

/**
 * A value that somebody wrote.
 *
 * @param values one, or the elements of a list
 * @param source of which kind the place is
 * @param origin where, for error messages
 * @param written a single value with the quotes and line breaks that were taken off variables in it; else empty
 */
record RawSetting(List<String> values, SettingSource source, String origin, String written) {
    RawSetting {
        values = List.copyOf(values);
    }

    static RawSetting of(String value, SettingSource source, String origin) {
        return new RawSetting(List.of(value), source, origin, value);
    }

    /** The elements of a list; a single value may hold several, separated by commas. */
    List<String> elements() {
        return values.stream()
                .flatMap(value -> List.of(value.split(",")).stream())
                .map(String::strip)
                .filter(element -> !element.isEmpty())
                .toList();
    }
}

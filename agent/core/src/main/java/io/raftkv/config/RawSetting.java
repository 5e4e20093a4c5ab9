package io.raftkv.config;

import java.util.List;

/**
 * An unparsed value from a file, an environment variable or a flag.
 *
 * @param values a single value, or a list's elements
 * @param source the kind of source
 * @param origin the location, for error messages
 * @param written a scalar's text before quotes and line breaks were stripped from its variables; otherwise empty
 */
record RawSetting(List<String> values, SettingSource source, String origin, String written) {
    RawSetting {
        values = List.copyOf(values);
    }

    static RawSetting of(String value, SettingSource source, String origin) {
        return new RawSetting(List.of(value), source, origin, value);
    }

    /** Returns the list elements, splitting each value at commas. */
    List<String> elements() {
        return values.stream()
                .flatMap(value -> List.of(value.split(",")).stream())
                .map(String::strip)
                .filter(element -> !element.isEmpty())
                .toList();
    }
}

package io.raftkv.api;

import java.util.Map;

/**
 * What a program reads of what other members write: every version between the two.
 *
 * @param newest version of each format, by its name
 * @param oldest likewise
 */
public record SupportedFormats(Map<String, Integer> newest, Map<String, Integer> oldest) {
    /** The versions of what version 1.0.0 reads, which announces nothing. */
    public static final int INITIAL_VERSION = 1;

    public static final SupportedFormats NOT_ANNOUNCED = new SupportedFormats(Map.of(), Map.of());

    public SupportedFormats {
        newest = newest == null ? Map.of() : Map.copyOf(newest);
        oldest = oldest == null ? Map.of() : Map.copyOf(oldest);
    }

    public int newest(String format) {
        return newest.getOrDefault(format, INITIAL_VERSION);
    }

    public int oldest(String format) {
        return oldest.getOrDefault(format, INITIAL_VERSION);
    }
}

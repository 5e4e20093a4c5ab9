package io.raftkv.api;

import java.util.Map;

/**
 * The range of format versions that a binary can read from other members.
 *
 * @param newest the newest readable version of each format, by format name
 * @param oldest the oldest readable version of each format, by format name
 */
public record SupportedFormats(Map<String, Integer> newest, Map<String, Integer> oldest) {
    /** The version of a format that is not announced. Stored member records may lack any format. */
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

package io.raftkv.offline;

/**
 * A key that is not the same on both sides. Its value is not shown.
 *
 * @param space {@code data}, or {@code system} for the cluster's own records
 * @param key as text; as base64 where it is not UTF-8
 * @param revisionA {@code null} where it is absent
 * @param kind {@code only_a}, {@code only_b}, {@code revision} or {@code value}
 */
record KeyDifference(String space, String key, String encoding, Long revisionA, Long revisionB, String kind) {}

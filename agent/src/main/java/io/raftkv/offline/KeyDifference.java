package io.raftkv.offline;

/**
 * A key that differs between two states. The value is not included.
 *
 * @param space {@code data}, or {@code system} for the cluster's own records
 * @param key the key as text, or as base64 if it is not valid UTF-8
 * @param revisionA the key's revision in A, or {@code null} if it is absent
 * @param kind {@code only_a}, {@code only_b}, or the first of these that differs: {@code value}, {@code flags},
 *     {@code holder} (of a Consul lock), {@code revision} and {@code metadata} (expiry, create revision or lock count)
 */
record KeyDifference(String space, String key, String encoding, Long revisionA, Long revisionB, String kind) {}

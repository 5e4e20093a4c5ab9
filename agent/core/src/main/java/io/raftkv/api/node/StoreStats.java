package io.raftkv.api.node;

/** The key-value store's statistics in {@code GET /stats}.
 *
 * @param lastStampMillis the highest timestamp of any applied entry
 */
public record StoreStats(long keyCount, long dataBytes, long revision, String stateHash, long lastStampMillis) {}

package io.raftkv.api.node;

/** The key-value store's statistics in {@code GET /stats}.
 *
 * @param lastStampMillis the highest timestamp of any applied entry; 0 from agents before 1.3.0
 */
public record StoreStats(long keyCount, long dataBytes, long revision, String stateHash, long lastStampMillis) {}

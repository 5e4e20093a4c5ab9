package io.raftkv.api.node;

/** The key-value store's statistics in {@code GET /stats}. */
public record StoreStats(long keyCount, long dataBytes, long revision, String stateHash) {}

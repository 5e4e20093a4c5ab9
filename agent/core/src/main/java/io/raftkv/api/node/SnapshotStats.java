package io.raftkv.api.node;

/** The snapshot statistics in {@code GET /stats}. */
public record SnapshotStats(int count, long lastIndex, long lastSizeBytes, long lastTimestampMillis) {}

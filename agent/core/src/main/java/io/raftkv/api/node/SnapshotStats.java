package io.raftkv.api.node;

public record SnapshotStats(int count, long lastIndex, long lastSizeBytes, long lastTimestampMillis) {}

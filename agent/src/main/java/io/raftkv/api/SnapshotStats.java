package io.raftkv.api;

public record SnapshotStats(int count, long lastIndex, long lastSizeBytes, long lastTimestampMillis) {}

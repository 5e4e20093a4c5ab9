package io.raftkv.api.node;

public record WalStats(
        long sizeBytes,
        int segments,
        long firstIndex,
        long lastIndex,
        long fsyncs,
        long appendedEntries,
        long appendedBytes) {}

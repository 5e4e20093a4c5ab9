package io.raftkv.api.node;

/** The WAL statistics in {@code GET /stats}. */
public record WalStats(
        long sizeBytes,
        int segments,
        long firstIndex,
        long lastIndex,
        long fsyncs,
        long appendedEntries,
        long appendedBytes) {}

package io.raftkv.api.node;

/** The response to {@code GET /stats}. Every number is present in every mode, and is 0 if it does not apply. */
public record StatsResponse(
        NodeStats node,
        StoreStats store,
        CacheStats cache,
        WalStats wal,
        RaftStats raft,
        SnapshotStats snapshot,
        DiskStats disk) {}

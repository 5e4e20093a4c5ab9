package io.raftkv.api.node;

/** {@code GET /stats}: every number is present in every mode, and 0 if it does not apply. */
public record StatsResponse(
        NodeStats node,
        StoreStats store,
        CacheStats cache,
        WalStats wal,
        RaftStats raft,
        SnapshotStats snapshot,
        DiskStats disk) {}

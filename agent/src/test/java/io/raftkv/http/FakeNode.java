package io.raftkv.http;

import io.raftkv.api.node.CacheStats;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.DiskStats;
import io.raftkv.api.node.HashResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.NodeStats;
import io.raftkv.api.node.RaftStats;
import io.raftkv.api.node.RetainedFiles;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.api.node.SnapshotStats;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.StoreStats;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.api.node.WalResponse;
import io.raftkv.api.node.WalSegmentView;
import io.raftkv.api.node.WalStats;
import io.raftkv.node.NodeService;
import io.raftkv.node.OutgoingBackup;
import io.raftkv.node.ParentBackup;
import io.raftkv.node.ReadConsistency;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A node service with fixed responses. The node is healthy by default. */
public final class FakeNode implements NodeService {
    public volatile ReadConsistency backupConsistency;
    public volatile Optional<ParentBackup> backupContinued;
    public volatile ReadConsistency pastBackupConsistency;
    public volatile FakeBackup.Source backup = () -> new FakeBackup(0);
    volatile boolean drained;
    volatile boolean excluded;
    volatile String clusterTag = "c0ffee/1";
    volatile Supplier<HealthResponse> health = () -> HealthResponse.of("healthy", "node1", List.of(), null);
    volatile Supplier<HealthResponse> ready = () -> HealthResponse.of("ready", "node1", List.of(), null);
    volatile StatsResponse stats = new StatsResponse(
            new NodeStats("node1", "1.0.0", "c0ffee", 1, 5, "77", false, false),
            new StoreStats(3, 42, 7, "00", 1000),
            new CacheStats(true, 2, 10_000, 64, 8, 2, 0.8, 1),
            new WalStats(4096, 2, 1, 10, 5, 10, 1234),
            new RaftStats("Leader", "node1", 3, 10, 10, 10, 4, 3, 0, 1, List.of("node1:7000")),
            new SnapshotStats(1, 6, 2048, 1_700_000_000_000L),
            new DiskStats(1 << 30, 1L << 31, 512 << 20));

    @Override
    public HealthResponse health() {
        return health.get();
    }

    @Override
    public HealthResponse ready() {
        return ready.get();
    }

    @Override
    public boolean isExcluded() {
        return excluded;
    }

    @Override
    public StatsResponse stats() {
        return stats;
    }

    @Override
    public VersionResponse version() {
        return new VersionResponse(
                "1.0.0",
                "abc",
                "sofajraft/1.4.1",
                "17",
                "node1",
                "c0ffee",
                1,
                Map.of("wal", 1),
                Map.of("wal", 1),
                null);
    }

    @Override
    public HashResponse hash() {
        return new HashResponse("node1", 10, 3, 7, 3, "00");
    }

    @Override
    public WalResponse wal() {
        return new WalResponse(1, 10, 4096, List.of(new WalSegmentView("1.wal", 1, 10, 4096)));
    }

    @Override
    public CompletableFuture<SnapshotResponse> snapshot() {
        return CompletableFuture.completedFuture(new SnapshotResponse(
                "/var/lib/raftkv/snapshots/snapshot-10", "snapshot created successfully", 10, 3, 2048, "ab", 15));
    }

    @Override
    public OutgoingBackup backup(ReadConsistency consistency, Optional<ParentBackup> continued) throws IOException {
        backupContinued = continued;
        backupConsistency = consistency;
        return backup.call();
    }

    @Override
    public OutgoingBackup backupFromOldest(ReadConsistency consistency) throws IOException {
        pastBackupConsistency = consistency;
        return backup.call();
    }

    @Override
    public String clusterTag() {
        return clusterTag;
    }

    @Override
    public String nodeId() {
        return "node1";
    }

    @Override
    public CompletableFuture<Void> drain() {
        drained = true;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void undrain() {
        drained = false;
    }

    @Override
    public Duration diskStall() {
        return Duration.ZERO;
    }

    @Override
    public CompletableFuture<CompactResponse> compact() {
        return CompletableFuture.completedFuture(new CompactResponse(
                nodeId(), 1, 2, 3, "kept", List.of(new RetainedFiles(List.of("/data/state"), "reason", "remedy"))));
    }
}

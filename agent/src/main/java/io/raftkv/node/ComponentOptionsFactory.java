package io.raftkv.node;

import io.raftkv.config.AgentConfig;
import io.raftkv.config.MemoryBudget;
import io.raftkv.config.RaftConfig;
import io.raftkv.config.WalConfig;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.watch.WatchLimits;
import io.raftkv.raft.BindAddress;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.LogCompactionPolicy;
import io.raftkv.raft.ProposerOptions;
import io.raftkv.raft.SnapshotPolicy;
import java.time.Duration;
import java.util.Optional;

/** Translates the agent's configuration into options for the node's components. */
public record ComponentOptionsFactory(AgentConfig config) {
    private static final Duration CONTACT_WINDOW_MIN = Duration.ofSeconds(2);
    private static final int JITTER_SECONDS = 10;

    EngineOptions engine(LocalReplica replica) {
        NodeResources parts = replica.resources;
        RaftConfig raft = config.raft();
        NodeIdentity self = parts.self();
        return new EngineOptions(
                parts.disk(),
                config.storage().dataDir().resolve("raft"),
                self.clusterId(),
                self.epoch(),
                parts.bootstrapIndex(),
                self.address(),
                raft.enabled()
                        ? Optional.of(new BindAddress(
                                raft.raftAddr().host(), raft.raftAddr().port()))
                        : Optional.empty(),
                parts.initialMembership(),
                raft.electionTimeout(),
                Math.max(config.limits().maxRequestSizeBytes(), config.wal().batchBytes())
                        + config.limits().maxKeySizeBytes(),
                raft.snapshotBandwidthBytes(),
                parts.wal(),
                new LogCompactionPolicy(
                        config.wal().compactionEnabled(), config.wal().compactionMargin()),
                replica.stateMachine,
                replica.caches.matchIndexCache::matchIndexOf,
                replica.eventDispatcher);
    }

    ProposerOptions proposer() {
        WalConfig wal = config.wal();
        return new ProposerOptions(
                wal.batchEnabled(),
                wal.batchSize(),
                wal.batchBytes(),
                wal.batchWaitTime(),
                ProposerOptions.DEFAULT_QUEUE_CAPACITY);
    }

    ReadCache readCache() {
        return new ReadCache(
                config.cache().enabled(),
                config.cache().maxSize(),
                MemoryBudget.of(config, Runtime.getRuntime().maxMemory()).readCacheBytes(),
                config.cache().ttl());
    }

    /** Returns the watch limits, or empty if watches are disabled. */
    Optional<WatchLimits> watches() {
        return Optional.of(config.watch().historyBytes())
                .filter(bytes -> bytes > 0)
                .map(bytes -> WatchLimits.of(bytes, Runtime.getRuntime().maxMemory()));
    }

    /**
     * Returns the snapshot policy with a stable per-node jitter, so that replicas do not flush for snapshots at the
     * same time.
     */
    SnapshotPolicy snapshots(String nodeId) {
        int jitter = Math.floorMod(nodeId.hashCode(), JITTER_SECONDS);
        return new SnapshotPolicy(
                config.storage().snapshotEvery(), config.storage().snapshotMinInterval(), Duration.ofSeconds(jitter));
    }

    /** Returns how long a member counts as alive after its last contact. */
    Duration contactWindow() {
        Duration twoElections = config.raft().electionTimeout().multipliedBy(2);
        return twoElections.compareTo(CONTACT_WINDOW_MIN) > 0 ? twoElections : CONTACT_WINDOW_MIN;
    }
}

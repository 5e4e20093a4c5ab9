package io.raftkv.node;

import io.raftkv.config.AgentConfig;
import io.raftkv.disk.Disk;
import io.raftkv.node.NodeFigures.WalFigures;
import io.raftkv.node.member.NodeIdentity;
import io.raftkv.node.start.Identity;
import io.raftkv.node.start.IdentityFile;
import io.raftkv.node.watch.Watches;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.EngineOptions.BindAddress;
import io.raftkv.raft.EngineOptions.EngineListener;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.Proposer.ProposerOptions;
import io.raftkv.raft.ReplicatedState;
import io.raftkv.raft.SnapshotPolicy;
import io.raftkv.rocks.DisposableState;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.WalRecovery.RecoveredWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/** The configuration in the words of the parts that it is for. */
public record NodeOptions(AgentConfig config) {
    private static final Duration CONTACT_WINDOW_MIN = Duration.ofSeconds(2);
    private static final int SPREAD_SECONDS = 10;

    EngineOptions engine(
            NodeParts parts, ReplicatedState state, ToLongFunction<PeerAddress> reached, EngineListener listener) {
        AgentConfig.Raft raft = config.raft();
        NodeIdentity self = parts.self();
        return new EngineOptions(
                parts.disk(),
                config.storage().dataDir().resolve("raft"),
                self.clusterId(),
                self.epoch(),
                parts.foundingIndex(),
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
                new EngineOptions.Compaction(
                        config.wal().compactionEnabled(), config.wal().compactionMargin()),
                state,
                reached,
                listener);
    }

    ProposerOptions proposer() {
        AgentConfig.Wal wal = config.wal();
        return new ProposerOptions(
                wal.batchEnabled(),
                wal.batchSize(),
                wal.batchBytes(),
                wal.batchWaitTime(),
                ProposerOptions.DEFAULT_QUEUE_CAPACITY);
    }

    /** Empty if they are switched off. */
    Optional<Watches.Limits> watches() {
        return Optional.of(config.watch().historyBytes())
                .filter(bytes -> bytes > 0)
                .map(bytes -> Watches.Limits.of(bytes, Runtime.getRuntime().maxMemory()));
    }

    /** Different on each node and stable for each: replicas must not flush for their snapshots together. */
    SnapshotPolicy snapshots(String nodeId) {
        int spread = Math.floorMod(nodeId.hashCode(), SPREAD_SECONDS);
        return new SnapshotPolicy(
                config.storage().snapshotEvery(), config.storage().snapshotMinInterval(), Duration.ofSeconds(spread));
    }

    /** For how long after it was last heard a member counts as alive. */
    Duration contactWindow() {
        Duration twoElections = config.raft().electionTimeout().multipliedBy(2);
        return twoElections.compareTo(CONTACT_WINDOW_MIN) > 0 ? twoElections : CONTACT_WINDOW_MIN;
    }

    /**
     * Everything that was prepared for a node before it starts.
     *
     * @param foundingIndex last index of the log when this node founded its epoch, 0 otherwise
     * @param initialMembership this node alone for a founder, empty for a joiner
     * @param fence why this node must stay silent, if members said so in an earlier life
     * @param membersOnDisk base URLs to ask before the state names anybody
     * @param ahead members that an earlier life saw in a higher epoch which nobody led
     * @param throwaway whether this is a copy that shows a state as it was: no key and no session of it expires
     */
    public record NodeParts(
            AgentConfig config,
            NodeIdentity self,
            Disk disk,
            DisposableState state,
            SnapshotStore snapshots,
            RecoveredWal wal,
            WalFigures walFigures,
            long foundingIndex,
            Membership initialMembership,
            Optional<Identity.Fenced> fence,
            List<Identity.Ahead> ahead,
            IdentityFile identityFile,
            Set<String> membersOnDisk,
            boolean throwaway) {}
}

package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.ThroughputSnapshotThrottle;
import io.raftkv.raft.EngineOptions;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Builds the JRaft options, and verifies that the log and snapshot are consistent before the engine reads them. */
final class JraftOptionsFactory {
    /** Maximum entries per fsync. The byte limit below is the effective bound. */
    private static final int APPLY_BATCH = 256;

    private static final int APPEND_BUFFER_BYTES = 2 << 20;
    private static final int SNAPSHOT_CHUNK_BYTES = 512 << 10;
    /**
     * The engine waits a full second once a cycle's quota is used, so shorter cycles would waste most of the bandwidth.
     */
    private static final int THROTTLE_CYCLES_PER_SECOND = 1;

    /**
     * Limits the heap share of unapplied entries, which the engine keeps in memory. A follower that is catching up
     * receives entries faster than it applies them. Above the limit, it temporarily rejects entries and the leader
     * resends them. A leader rejects writes as overload, although the limit on working memory normally applies first.
     */
    private static final int UNAPPLIED_HEAP_DIVISOR = 8;

    /**
     * Limits the heap share of a leader's unacknowledged messages to one member. The engine counts only messages, and
     * keeps two copies of each until it is acknowledged. With the default limit of 256, a member catching up on large
     * values exhausts the leader's heap.
     */
    private static final int IN_FLIGHT_HEAP_DIVISOR = 8;

    private static final int COPIES_PER_MESSAGE = 2;
    private static final int IN_FLIGHT_MESSAGES_MIN = 2;

    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 10;

    /** A reinstalled host must see three calls during its bootstrap check, which lasts three default election timeouts. */
    private static final int HEARTBEAT_MILLIS_MAX = 500;

    private static final int CONNECTS_PER_ELECTION_TIMEOUT = 5;
    private static final int INSTALL_SNAPSHOT_MILLIS_MAX =
            (int) Duration.ofDays(1).toMillis();

    private JraftOptionsFactory() {}

    /**
     * Returns the group ID, which must start with a letter. It includes the epoch, so that members of different epochs
     * cannot communicate.
     */
    static String groupId(EngineOptions options) {
        return "raftkv-" + options.clusterId() + "-e" + options.epoch();
    }

    static NodeOptions nodeOptions(
            EngineOptions options,
            JraftLogStorage log,
            JraftTermStorage term,
            JraftStateMachine stateMachine,
            Optional<PeerTlsHandlerFactory> tls) {
        int electionTimeoutMillis = Math.toIntExact(options.electionTimeout().toMillis());
        NodeOptions node = new NodeOptions();
        node.setInitialConf(PeerConverter.toEngine(options.initialMembership()));
        node.setFsm(stateMachine);
        node.setLogUri(options.raftDirectory().toString());
        node.setRaftMetaUri(options.raftDirectory().toString());
        node.setSnapshotUri(options.raftDirectory()
                .resolve(JraftFileStore.SNAPSHOT_DIRECTORY)
                .toString());
        node.setElectionTimeoutMs(electionTimeoutMillis);
        node.setSnapshotIntervalSecs(0);
        node.setDisableCli(true);
        node.setEnableMetrics(true);
        // A member that stops mid-response must not block a read for the default five seconds.
        node.setRpcDefaultTimeout(2 * electionTimeoutMillis);
        // A candidate contacts voters sequentially, and dead hosts must not use up its election timeout.
        node.setRpcConnectTimeoutMs(Math.max(1, electionTimeoutMillis / CONNECTS_PER_ELECTION_TIMEOUT));
        // With the default of five minutes, a large transfer would restart forever. A dead receiver is detected by its
        // broken connection.
        node.setRpcInstallSnapshotTimeout(INSTALL_SNAPSHOT_MILLIS_MAX);
        if (options.snapshotBandwidthBytes() > 0) {
            node.setSnapshotThrottle(
                    new ThroughputSnapshotThrottle(options.snapshotBandwidthBytes(), THROTTLE_CYCLES_PER_SECOND));
        }
        // The default timers wake every millisecond, which costs 10% of a CPU on an idle node.
        node.setSharedElectionTimer(true);
        node.setSharedVoteTimer(true);
        node.setSharedStepDownTimer(true);
        node.setSharedSnapshotTimer(true);
        node.setServiceFactory(new RaftkvServiceFactory(log, term, options.reached(), tls));
        tune(node.getRaftOptions(), electionTimeoutMillis);
        node.getRaftOptions()
                .setMaxReplicatorInflightMsgs(maxInFlightMessages(
                        options.entryBytesMax(), Runtime.getRuntime().maxMemory()));
        return node;
    }

    /**
     * Verifies that the log continues the snapshot. Otherwise the engine would silently discard the log or start with a
     * gap.
     *
     * @throws IOException if they are inconsistent
     */
    static void checkLogMatchesSnapshot(Wal wal, Optional<SnapshotMeta> snapshot) throws IOException {
        long snapshotIndex = snapshot.map(SnapshotMeta::getLastIncludedIndex).orElse(0L);
        if (wal.firstIndex() > snapshotIndex + 1) {
            throw new IOException("the log starts at index " + wal.firstIndex() + ", but the snapshot ends at "
                    + snapshotIndex + ": entries between them are missing");
        }
        if (snapshot.isEmpty() || snapshotIndex < wal.firstIndex() || snapshotIndex > wal.lastIndex()) {
            return;
        }
        long snapshotTerm = snapshot.get().getLastIncludedTerm();
        if (wal.termAt(snapshotIndex) != snapshotTerm) {
            throw new IOException("entry " + snapshotIndex + " has term " + wal.termAt(snapshotIndex)
                    + " in the log and term " + snapshotTerm + " in the snapshot: they belong to different histories");
        }
    }

    /** Returns the number of in-flight messages that fit the heap budget, capped at the engine's default. */
    static int maxInFlightMessages(long entryBytesMax, long heapBytes) {
        RaftOptions defaults = new RaftOptions();
        // The engine fills a message up to the body size, and the last entry may then be of maximum size.
        long messageBytes = defaults.getMaxBodySize() + entryBytesMax;
        long capacity = heapBytes / IN_FLIGHT_HEAP_DIVISOR / (COPIES_PER_MESSAGE * messageBytes);
        return (int) Math.max(IN_FLIGHT_MESSAGES_MIN, Math.min(defaults.getMaxReplicatorInflightMsgs(), capacity));
    }

    static void tune(RaftOptions raft, int electionTimeoutMillis) {
        raft.setSync(true);
        raft.setApplyBatch(APPLY_BATCH);
        raft.setMaxAppendBufferSize(APPEND_BUFFER_BYTES);
        raft.setMaxLogsInMemoryBytes(Runtime.getRuntime().maxMemory() / UNAPPLIED_HEAP_DIVISOR);
        raft.setMaxByteCountPerRpc(SNAPSHOT_CHUNK_BYTES);
        raft.setMaxElectionDelayMs(Math.max(1, electionTimeoutMillis / 2));
        raft.setElectionHeartbeatFactor(
                Math.max(HEARTBEATS_PER_ELECTION_TIMEOUT, electionTimeoutMillis / HEARTBEAT_MILLIS_MAX));
        raft.setOpenStatistics(false);
    }
}

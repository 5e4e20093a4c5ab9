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

/** The engine's settings, and a check that its files fit together before it reads them. */
final class JraftOptionsFactory {
    /** Entries that the engine may put into one force; the byte limit below is what counts. */
    private static final int APPLY_BATCH = 256;

    private static final int APPEND_BUFFER_BYTES = 2 << 20;
    private static final int SNAPSHOT_CHUNK_BYTES = 512 << 10;
    /**
     * When its share of a cycle is used up, the engine waits for a whole second. With shorter cycles, most of the
     * bandwidth would be lost.
     */
    private static final int THROTTLE_CYCLES_PER_SECOND = 1;

    /**
     * The engine keeps entries in memory until they are applied. A follower that catches up receives them faster than
     * it applies them. Above this share of the heap it refuses more for a moment, and the leader sends them again. A
     * leader then refuses writes as overload; the limit on request bodies normally comes first.
     */
    private static final int UNAPPLIED_HEAP_DIVISOR = 4;

    /**
     * What a leader may have sent to one member without an answer, as a share of the heap. The engine counts only
     * messages, and keeps each one twice until it is answered. With its standard limit of 256, a member that has to catch
     * up with large values takes the leader's whole heap.
     */
    private static final int IN_FLIGHT_HEAP_DIVISOR = 8;

    private static final int COPIES_PER_MESSAGE = 2;
    private static final int IN_FLIGHT_MESSAGES_MIN = 2;

    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 10;
    private static final int CONNECTS_PER_ELECTION_TIMEOUT = 5;
    private static final int INSTALL_SNAPSHOT_MILLIS_MAX =
            (int) Duration.ofDays(1).toMillis();

    private JraftOptionsFactory() {}

    /** Group ids must start with a letter. Another epoch is another group, so its members do not hear each other. */
    static String groupId(EngineOptions options) {
        return "raftkv-" + options.clusterId() + "-e" + options.epoch();
    }

    static NodeOptions nodeOptions(
            EngineOptions options,
            JraftLogStorage log,
            JraftTermStorage term,
            JraftStateMachine stateMachine,
            Optional<PeerTls> tls) {
        int electionTimeoutMillis = Math.toIntExact(options.electionTimeout().toMillis());
        NodeOptions node = new NodeOptions();
        node.setInitialConf(PeerConverter.toEngine(options.initialMembership()));
        node.setFsm(stateMachine);
        node.setLogUri(options.raftDirectory().toString());
        node.setRaftMetaUri(options.raftDirectory().toString());
        node.setSnapshotUri(
                options.raftDirectory().resolve(JraftFiles.SNAPSHOT_DIRECTORY).toString());
        node.setElectionTimeoutMs(electionTimeoutMillis);
        node.setSnapshotIntervalSecs(0);
        node.setDisableCli(true);
        node.setEnableMetrics(true);
        // If a member stops while it answers, it must not block a reader for the standard five seconds.
        node.setRpcDefaultTimeout(2 * electionTimeoutMillis);
        // A candidate calls one voter after the other, and its time is limited. Hosts that are gone must not use it up.
        node.setRpcConnectTimeoutMs(Math.max(1, electionTimeoutMillis / CONNECTS_PER_ELECTION_TIMEOUT));
        // With the standard limit of five minutes, a large snapshot would start again and again. A broken connection
        // shows that the receiver has died.
        node.setRpcInstallSnapshotTimeout(INSTALL_SNAPSHOT_MILLIS_MAX);
        if (options.snapshotBandwidthBytes() > 0) {
            node.setSnapshotThrottle(
                    new ThroughputSnapshotThrottle(options.snapshotBandwidthBytes(), THROTTLE_CYCLES_PER_SECOND));
        }
        // The standard timers wake up every millisecond, which costs a tenth of a processor on an idle node.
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
     * @throws IOException if log and snapshot do not fit: the engine would silently discard the log, or start with a
     *     gap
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

    /** As many as have room, but no more than the engine would allow by itself. */
    static int maxInFlightMessages(long entryBytesMax, long heapBytes) {
        RaftOptions defaults = new RaftOptions();
        // It fills a message up to this size, and then the last entry may still be a large one.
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
        raft.setElectionHeartbeatFactor(HEARTBEATS_PER_ELECTION_TIMEOUT);
        raft.setOpenStatistics(false);
    }
}

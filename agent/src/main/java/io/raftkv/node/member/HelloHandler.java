package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.MemberTombstone;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.HelloVerifier;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.NodeFencer;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.fencing.StateHashSample;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.RaftEngine;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Builds this node's hellos and handles other agents' hellos and responses. Never blocks.
 *
 * <p>An unsolicited hello gets a response but is not trusted, because any client may reach the port. It only triggers a
 * verification request ({@link HelloVerifier}). Only a response from the address in the member records is trusted.
 */
public final class HelloHandler {
    private final NodeIdentity self;
    private final RaftEngine engine;
    private final MemberRecordCache directory;
    private final LongSupplier appliedIndex;
    private final ServingGate gate;
    private final DivergenceDetector divergenceDetector;
    private final MatchIndexCache matchIndexes;
    private final PeerHelloCache peers;
    private final NodeFencer fence;
    private final MembershipReconciler reconciler;
    private final Supplier<PeerStorageStatus> storage;
    private final long startedNanos = System.nanoTime();

    /** @param appliedIndex the last log index that {@code directory} reflects */
    public HelloHandler(
            NodeIdentity self,
            RaftEngine engine,
            MemberRecordCache directory,
            LongSupplier appliedIndex,
            ServingGate gate,
            DivergenceDetector divergenceDetector,
            MatchIndexCache matchIndexes,
            PeerHelloCache peers,
            NodeFencer fence,
            MembershipReconciler reconciler,
            Supplier<PeerStorageStatus> storage) {
        this.self = self;
        this.engine = engine;
        this.directory = directory;
        this.appliedIndex = appliedIndex;
        this.gate = gate;
        this.divergenceDetector = divergenceDetector;
        this.matchIndexes = matchIndexes;
        this.peers = peers;
        this.fence = fence;
        this.reconciler = reconciler;
        this.storage = storage;
    }

    public PeerHello localHello() {
        return hello(engine.status(), appliedIndex.getAsLong(), null, null, divergenceDetector.latest());
    }

    /**
     * Returns the response to another agent's hello: this node's identity and its record of the sender. A member whose
     * state predates its own join does not report membership, because its member list would be stale.
     */
    public PeerHello reply(PeerHello from) {
        if (from.nodeId() == null || from.clusterId() == null) {
            return localHello();
        }
        peers.onIncomingHello(from);
        // The peer decides from the role and the applied index whether to trust the records, and may fence itself.
        // Read the records last, so that they are at least as new as the response claims.
        EngineStatus status = engine.status();
        long applied = appliedIndex.getAsLong();
        boolean shareRecords = mayShareRecords(status.role());
        boolean hasAppliedOwnJoin = directory.hasRecordOf(self);
        MemberRecords memberRecords = directory.contents();
        VersionedRecord<MemberRecord> member = memberRecords.members().get(from.nodeId());
        VersionedRecord<MemberTombstone> tombstone = memberRecords.tombstones().get(from.nodeId());
        // A leaving member votes until the configuration changes. If notified too early, it would stop, and the change
        // would lack its vote.
        boolean isMember = member != null;
        RecordedMatchIndex recordedMatchIndex = matchIndexes.forHello(from.address());
        RecordedPeerState recorded;
        if (member != null) {
            recorded = new RecordedPeerState(
                    member.value().instanceId(), member.value().bootId(), false, recordedMatchIndex);
        } else if (tombstone != null) {
            recorded = new RecordedPeerState(tombstone.value().instanceId(), null, true, recordedMatchIndex);
        } else {
            recorded = new RecordedPeerState(null, null, false, recordedMatchIndex);
        }
        return hello(
                status,
                applied,
                hasAppliedOwnJoin ? isMember : null,
                shareRecords ? recorded : null,
                divergenceDetector.sampleFor(from.hashIndex()));
    }

    /**
     * Returns false on a leader that has not yet applied all earlier leaders' commits, because peers trust a leader's
     * records.
     */
    private boolean mayShareRecords(EngineRole role) {
        return role != EngineRole.LEADER || reconciler.isLeader();
    }

    /** Handles another agent's response to this node's hello. */
    public void onResponse(PeerHello reply) {
        if (reply.nodeId() == null || reply.clusterId() == null) {
            return;
        }
        fence.onHelloResponse(reply);
        boolean sameGroup = reply.clusterId().equals(self.clusterId().toString()) && reply.epoch() == self.epoch();
        if (sameGroup && !PeerHello.STARTING.equals(reply.state())) {
            peers.update(reply);
            reconciler.queueHello(reply);
            divergenceDetector.onHello(reply);
        }
    }

    private PeerHello hello(
            EngineStatus status, long applied, Boolean knowsYou, RecordedPeerState you, StateHashSample sample) {
        return new PeerHello(
                self.description(),
                self.clusterId().toString(),
                self.epoch(),
                ClusterView.stateName(status.role()),
                applied,
                sample == null ? null : sample.hash(),
                sample == null ? null : (Long) sample.index(),
                knowsYou,
                gate.isClosed(NotServingReason.REMOVED),
                gate.isClosed(NotServingReason.DRAINING),
                you,
                status.leader().map(Object::toString).orElse(null),
                storage.get(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos));
    }
}

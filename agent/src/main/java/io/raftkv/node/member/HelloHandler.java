package io.raftkv.node.member;

import io.raftkv.api.cluster.LoggedMembers;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.HelloSender;
import io.raftkv.node.fencing.HelloVerifier;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.fencing.StateHashSample;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.RaftEngine;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Builds this node's hellos and handles other agents' hellos and responses.
 *
 * <p>An unsolicited hello gets a response but is not trusted, because any client may reach the port. It only triggers a
 * verification request ({@link HelloVerifier}). Only a response from the address in the member records is trusted.
 */
public final class HelloHandler {
    /** Half of the requester's timeout, so that a node without a quorum still responds. */
    private static final long READ_INDEX_TIMEOUT_MILLIS = 1_000;

    private final NodeIdentity self;
    private final RaftEngine engine;
    private final MemberRecordCache directory;
    private final LongSupplier appliedIndex;
    private final ServingGate gate;
    private final DivergenceDetector divergenceDetector;
    private final MatchIndexCache matchIndexes;
    private final PeerHelloCache peers;
    private final Supplier<Optional<LoggedMembers>> loggedMembers;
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
            Supplier<Optional<LoggedMembers>> loggedMembers,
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
        this.loggedMembers = loggedMembers;
        this.reconciler = reconciler;
        this.storage = storage;
    }

    public PeerHello localHello() {
        return hello(engine.status(), appliedIndex.getAsLong(), null, null, null, null, divergenceDetector.latest());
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
        boolean suspected = Boolean.TRUE.equals(from.confirm());
        Boolean confirmed = suspected ? awaitReadIndex() : null;
        // The peer decides from the role and the applied index whether to trust the records, and may fence itself.
        // Read the records last, so that they are at least as new as the response claims.
        EngineStatus status = engine.status();
        long applied = appliedIndex.getAsLong();
        boolean shareRecords = mayShareRecords(status.role());
        boolean hasAppliedOwnJoin = directory.hasRecordOf(self);
        MemberRecords memberRecords = directory.contents();
        return hello(
                status,
                applied,
                hasAppliedOwnJoin ? memberRecords.members().containsKey(from.nodeId()) : null,
                shareRecords ? memberRecords.stateOf(from.nodeId(), matchIndexes.forHello(from.address())) : null,
                confirmed,
                suspected ? loggedMembers.get().orElse(null) : null,
                divergenceDetector.sampleFor(from.hashIndex()));
    }

    /** Returns whether a quorum has confirmed that this node's records are current, which a deposed leader's are not. */
    private boolean awaitReadIndex() {
        return engine.readIndex()
                .handle((index, failure) -> failure == null)
                .completeOnTimeout(false, READ_INDEX_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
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
        boolean sameGroup = reply.clusterId().equals(self.clusterId().toString()) && reply.epoch() == self.epoch();
        if (sameGroup && !PeerHello.STARTING.equals(reply.state())) {
            peers.update(reply);
            reconciler.queueHello(reply);
            divergenceDetector.onHello(reply);
        }
    }

    private PeerHello hello(
            EngineStatus status,
            long applied,
            Boolean knowsYou,
            RecordedPeerState you,
            Boolean confirmed,
            LoggedMembers members,
            StateHashSample sample) {
        boolean suspended = gate.isClosed(NotServingReason.SUSPENDED);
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
                suspended || gate.isLeavingService(),
                you,
                status.leader().map(Object::toString).orElse(null),
                storage.get(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos),
                confirmed,
                members,
                directory.contents().members().keySet().stream()
                        .filter(id -> !id.equals(self.nodeId())
                                && peers.recent(id, HelloSender.MAX_HELLO_AGE).isEmpty())
                        .toList(),
                suspended);
    }
}

package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.node.cluster.MemberDirectory;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.MemberTombstone;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.HelloVerifier;
import io.raftkv.node.fencing.MatchIndexStore;
import io.raftkv.node.fencing.NodeFencer;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.node.fencing.StateHashSample;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.RaftEngine;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What agents tell each other. Builds this node's hello, and handles the answers of others. Never waits.
 *
 * <p>A hello that an agent sends by itself is answered, but not believed, because anybody may reach the port. It only
 * leads to a question back ({@link HelloVerifier}). What counts is the answer from the address in the member records.
 */
public final class HelloHandler {
    private final NodeIdentity self;
    private final RaftEngine engine;
    private final MemberDirectory directory;
    private final ServingGate gate;
    private final DivergenceDetector hashes;
    private final MatchIndexStore reach;
    private final PeerHelloCache peers;
    private final NodeFencer fence;
    private final MembershipReconciler intents;
    private final Supplier<PeerStorageStatus> storage;
    private final long startedNanos = System.nanoTime();

    public HelloHandler(
            NodeIdentity self,
            RaftEngine engine,
            MemberDirectory directory,
            ServingGate gate,
            DivergenceDetector hashes,
            MatchIndexStore reach,
            PeerHelloCache peers,
            NodeFencer fence,
            MembershipReconciler intents,
            Supplier<PeerStorageStatus> storage) {
        this.self = self;
        this.engine = engine;
        this.directory = directory;
        this.gate = gate;
        this.hashes = hashes;
        this.reach = reach;
        this.peers = peers;
        this.fence = fence;
        this.intents = intents;
        this.storage = storage;
    }

    /** This node's own hello. */
    public PeerHello mine() {
        return hello(null, null, hashes.latest());
    }

    /**
     * The answer to another agent: who this node is, and what it has recorded about the other. A member whose state is
     * older than its own join does not say who is a member, because its list would be out of date.
     */
    public PeerHello answer(PeerHello from) {
        if (from.nodeId() == null || from.clusterId() == null) {
            return hello(null, null, hashes.latest());
        }
        peers.calledBy(from);
        MemberRecords contents = directory.contents();
        VersionedRecord<MemberRecord> member = contents.members().get(from.nodeId());
        VersionedRecord<MemberTombstone> tombstone = contents.tombstones().get(from.nodeId());
        // A leaving member has its vote until the configuration is changed. Told too early, it would stop, and its vote
        // would be missing for that change.
        boolean knows = member != null;
        RecordedMatchIndex reached = reach.toldTo(from.address());
        RecordedPeerState recorded;
        if (member != null) {
            recorded = new RecordedPeerState(
                    member.value().instanceId(), member.value().bootId(), false, reached);
        } else if (tombstone != null) {
            recorded = new RecordedPeerState(tombstone.value().instanceId(), null, true, reached);
        } else {
            recorded = new RecordedPeerState(null, null, false, reached);
        }
        return hello(
                directory.records(self) ? knows : null,
                recordsAreNewest() ? recorded : null,
                hashes.comparable(from.hashIndex()));
    }

    /** A leader is believed, so it only speaks after it has applied everything that earlier leaders committed. */
    private boolean recordsAreNewest() {
        return engine.status().role() != EngineRole.LEADER || intents.leads();
    }

    /** Another agent answered this node's hello. */
    public void answered(PeerHello answer) {
        if (answer.nodeId() == null || answer.clusterId() == null) {
            return;
        }
        fence.consider(answer);
        boolean ofThisGroup = answer.clusterId().equals(self.clusterId().toString()) && answer.epoch() == self.epoch();
        if (ofThisGroup && !PeerHello.STARTING.equals(answer.state())) {
            peers.heard(answer);
            intents.heard(answer);
            hashes.heard(answer);
        }
    }

    private PeerHello hello(Boolean knowsYou, RecordedPeerState you, StateHashSample sample) {
        EngineStatus status = engine.status();
        return new PeerHello(
                self.description(),
                self.clusterId().toString(),
                self.epoch(),
                ClusterView.stateName(status.role()),
                status.appliedIndex(),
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

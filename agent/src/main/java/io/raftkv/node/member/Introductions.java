package io.raftkv.node.member;

import io.raftkv.api.PeerHello;
import io.raftkv.node.member.LogReach.ReachRecord;
import io.raftkv.node.member.MemberDirectory.Contents;
import io.raftkv.node.member.MemberDirectory.MemberRecord;
import io.raftkv.node.member.MemberDirectory.Tombstone;
import io.raftkv.node.member.PeerExchange.PeerTable;
import io.raftkv.node.member.SystemRecords.Versioned;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.RaftEngine.EngineRole;
import io.raftkv.raft.RaftEngine.EngineStatus;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What agents tell each other. Builds this node's hello, and handles the answers of others. Never waits.
 *
 * <p>A hello that an agent sends by itself is answered, but not believed, because anybody may reach the port. It only
 * leads to a question back ({@link PeerVerification}). What counts is the answer from the address in the member records.
 */
public final class Introductions {
    private final NodeIdentity self;
    private final RaftEngine engine;
    private final MemberDirectory directory;
    private final ServingGate gate;
    private final StateHashHistory hashes;
    private final ReachRecord reach;
    private final PeerTable peers;
    private final Fence fence;
    private final MembershipIntents intents;
    private final Supplier<PeerHello.Storage> storage;
    private final long startedNanos = System.nanoTime();

    public Introductions(
            NodeIdentity self,
            RaftEngine engine,
            MemberDirectory directory,
            ServingGate gate,
            StateHashHistory hashes,
            ReachRecord reach,
            PeerTable peers,
            Fence fence,
            MembershipIntents intents,
            Supplier<PeerHello.Storage> storage) {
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
    PeerHello answer(PeerHello from) {
        if (from.nodeId() == null || from.clusterId() == null) {
            return hello(null, null, hashes.latest());
        }
        peers.calledBy(from);
        Contents contents = directory.contents();
        Versioned<MemberRecord> member = contents.members().get(from.nodeId());
        Versioned<Tombstone> tombstone = contents.tombstones().get(from.nodeId());
        // A leaving member has its vote until the configuration is changed. Told too early, it would stop, and its vote
        // would be missing for that change.
        boolean knows = member != null;
        PeerHello.Reached reached = reach.toldTo(from.address());
        PeerHello.Recorded recorded;
        if (member != null) {
            recorded = new PeerHello.Recorded(
                    member.value().instanceId(), member.value().bootId(), false, reached);
        } else if (tombstone != null) {
            recorded = new PeerHello.Recorded(tombstone.value().instanceId(), null, true, reached);
        } else {
            recorded = new PeerHello.Recorded(null, null, false, reached);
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

    private PeerHello hello(Boolean knowsYou, PeerHello.Recorded you, StateHashHistory.Sample sample) {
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
                gate.isClosed(ServingGate.Reason.REMOVED),
                gate.isClosed(ServingGate.Reason.DRAINING),
                you,
                status.leader().map(Object::toString).orElse(null),
                storage.get(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos));
    }
}

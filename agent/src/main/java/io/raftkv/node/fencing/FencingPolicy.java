package io.raftkv.node.fencing;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedMatchIndex;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;

/**
 * Compares this node with the record that a peer of the same epoch has of it. Has no side effects.
 *
 * @param leader the leader that this node follows
 * @param lastIndex the last index on this node's disk
 */
record FencingPolicy(NodeIdentity self, Optional<PeerAddress> leader, boolean hasAppliedOwnJoin, long lastIndex) {
    /** Returns the reason to fence this node, if the response has one. */
    Optional<FenceReason> evaluate(PeerHello response) {
        RecordedPeerState recorded = response.you();
        if (recorded == null) {
            return Optional.empty();
        }
        boolean sameInstance = self.instanceId().equals(recorded.instanceId());
        // A record can only lag, and only fsynced boot IDs and indexes are recorded, so this is conclusive from any
        // peer.
        if (matchIndex(self, recorded) > lastIndex
                || (sameInstance
                        && recorded.bootId() != null
                        && BootIdCodec.indicatesStaleDataDir(recorded.bootId(), self.bootId()))) {
            return Optional.of(FenceReason.OLD_COPY);
        }
        if (!Boolean.TRUE.equals(response.confirm()) && !isProbablyCurrent(response)) {
            return Optional.empty();
        }
        if (recorded.removed()) {
            return Optional.of(FenceReason.REMOVED);
        }
        return Optional.of(FenceReason.OTHER_INSTANCE).filter(other -> recorded.instanceId() != null && !sameInstance);
    }

    /**
     * Returns the last index at which a record shows this node's data directory as a member's, or 0.
     *
     * @param appliedIndex the index that the record reflects
     */
    static long lastIndexAsMember(NodeIdentity self, RecordedPeerState recorded, long appliedIndex) {
        boolean isMember = self.instanceId().equals(recorded.instanceId()) && !recorded.removed();
        return Math.max(isMember ? appliedIndex : 0, matchIndex(self, recorded));
    }

    private static long matchIndex(NodeIdentity self, RecordedPeerState recorded) {
        RecordedMatchIndex reached = recorded.reached();
        return reached != null && self.instanceId().equals(reached.instanceId()) ? reached.index() : 0;
    }

    /**
     * Returns whether the peer's records are likely to be newer than this node's membership. A leader is trusted unless
     * this node follows a different one, although it may have been deposed without knowing.
     *
     * <p>A lagging member may not know of this node's join. A non-leader is therefore trusted only if this node has no
     * leader, this node has applied its own join, and the peer has applied this node's entire log. This node's applied
     * index is not a valid bound: after a simultaneous restart, all members are at their snapshots, whose records may
     * predate this node's join or replacement. The log is not a valid bound until it contains the join, because a newly
     * admitted node's log is empty.
     */
    private boolean isProbablyCurrent(PeerHello response) {
        if ("Leader".equals(response.state())) {
            return leader.map(known -> known.toString().equals(response.address()))
                    .orElse(true);
        }
        return leader.isEmpty() && hasAppliedOwnJoin && response.appliedIndex() >= lastIndex;
    }
}

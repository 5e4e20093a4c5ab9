package io.raftkv.simulation;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.RecordedPeerState;
import io.raftkv.node.cluster.BootIdCodec;
import java.util.Optional;

/**
 * Reproduces the responses on which version 1.5.0 stopped a node. This rule is only the baseline for how early a node
 * must stop. It does not decide whether a stop is justified, and it must not be updated when the production code
 * changes.
 */
final class Release15Rule {
    enum Reaction {
        NONE,
        SUSPENDED,
        SUPERSEDED,
        STALE,
        REMOVED
    }

    private Release15Rule() {}

    /** @param leader the Raft address of the requester's leader */
    static Reaction reaction(
            PeerHello request, Optional<String> leader, long lastIndex, boolean hasAppliedJoin, PeerHello response) {
        RecordedPeerState you = response.you();
        boolean leads = "Leader".equals(response.state());
        if (response.epoch() > request.epoch()) {
            return leads || response.leaderAddress() != null ? Reaction.SUPERSEDED : Reaction.SUSPENDED;
        }
        if (response.epoch() < request.epoch() || you == null) {
            return Reaction.NONE;
        }
        boolean sameInstance = request.instanceId().equals(you.instanceId());
        if ((sameInstance && you.bootId() != null && BootIdCodec.indicatesStaleDataDir(you.bootId(), request.bootId()))
                || (you.reached() != null
                        && request.instanceId().equals(you.reached().instanceId())
                        && you.reached().index() > lastIndex)) {
            return Reaction.STALE;
        }
        boolean trusted = leads
                ? leader.map(response.address()::equals).orElse(true)
                : leader.isEmpty() && hasAppliedJoin && response.appliedIndex() >= lastIndex;
        return trusted && (you.removed() || (you.instanceId() != null && !sameInstance))
                ? Reaction.REMOVED
                : Reaction.NONE;
    }
}

package io.raftkv.node;

import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.LocalMembership;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts serving once the state belongs to this node's epoch, because an earlier epoch's revisions could match again. A
 * new member must also have applied its own join, or its stale reads would miss keys that are older than the member.
 */
final class StartupGate {
    private static final Logger LOG = LoggerFactory.getLogger(StartupGate.class);

    private final NodeIdentity self;
    private final ServingGate gate;
    private final LongSupplier stateEpoch;
    private final LocalMembership membership;

    /** A restarted member serves from its snapshot, because it cannot apply a later join until there is a leader. */
    private final boolean restartedAsMember;

    /** Must be called before the engine starts. */
    StartupGate(NodeIdentity self, ServingGate gate, LongSupplier stateEpoch, LocalMembership membership) {
        this.self = self;
        this.gate = gate;
        this.stateEpoch = stateEpoch;
        this.membership = membership;
        this.restartedAsMember = stateEpoch.getAsLong() >= self.epoch() && membership.hasStoredOwnJoin();
    }

    boolean openIfReady() {
        boolean ready = restartedAsMember || (stateEpoch.getAsLong() >= self.epoch() && membership.hasAppliedOwnJoin());
        if (ready) {
            gate.open(NotServingReason.STARTING);
            if (gate.rejection().isEmpty()) {
                LOG.info("node is serving");
            }
        }
        return ready;
    }
}

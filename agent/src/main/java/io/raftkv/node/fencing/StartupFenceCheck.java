package io.raftkv.node.fencing;

import io.raftkv.api.StopCause;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.command.StateHeader;
import io.raftkv.node.bootstrap.FenceRecord;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.ServingGate;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Checks with the other members, before the engine starts, whether this node must be fenced. */
public final class StartupFenceCheck {
    private final NodeIdentity self;
    private final StateHeader state;
    private final PeerClient client;

    public StartupFenceCheck(NodeIdentity self, StateHeader state, PeerClient client) {
        this.self = self;
        this.state = state;
        this.client = client;
    }

    /**
     * Contacts the members and waits up to {@code wait}. Unresponsive members are retried later, every five seconds.
     *
     * @param persistedFence the fence that an earlier process persisted in this data directory
     * @return whether the engine may start; if not, the gate holds the reason
     * @throws StartRefusedException if a member reports, or previously reported, that this data directory must not be
     *     used
     */
    public boolean mayParticipate(
            Optional<FenceRecord> persistedFence,
            Set<String> baseUrls,
            Duration wait,
            NodeFencer fence,
            ServingGate gate)
            throws StartRefusedException {
        if (persistedFence.isPresent()) {
            FenceRecord known = persistedFence.get();
            if (known.kind().preventsStartup()) {
                throw startupError(NodeFencer.dataDirProblem(self, known.kind(), known.toldBy())
                        .message());
            }
            NodeFencer.restoreFence(self, known, gate);
            return false;
        }
        try (HelloSender exchange = new HelloSender(client, () -> baseUrls, this::localHello, fence::onHelloResponse)) {
            exchange.sendAndWait(wait);
        }
        if (fence.dataDirProblem().isPresent()) {
            throw startupError(fence.dataDirProblem().get());
        }
        return !fence.isFenced();
    }

    private StartRefusedException startupError(String reason) {
        return new StartRefusedException(StopCause.DATA_UNUSABLE, reason, ReplaceRemedy.of(self.nodeId()));
    }

    /** Returns a startup hello, whose boot ID peers do not record, so that the responses can be evaluated first. */
    public PeerHello localHello() {
        return PeerHello.probe(
                self.description(),
                self.clusterId().toString(),
                self.epoch(),
                state.applied().index());
    }
}

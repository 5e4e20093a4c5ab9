package io.raftkv.node.fencing;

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

/** Asks the members before the engine starts whether any of them knows that this node must stay silent. */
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
     * Waits at most {@code wait}. Members that do not answer are asked again later, every five seconds.
     *
     * @param persistedFence what an earlier process on this directory was told
     * @return whether the engine may start; else the gate says why not
     * @throws StartRefusedException if members know, or knew, that this data directory must not be used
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
        return new StartRefusedException(reason, ReplaceRemedy.of(self.nodeId()));
    }

    /** Not a member's hello yet: nobody records its boot id before the answers were judged. */
    public PeerHello localHello() {
        return PeerHello.probe(
                self.description(),
                self.clusterId().toString(),
                self.epoch(),
                state.applied().index());
    }
}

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
     * @param remembered what an earlier process on this directory was told
     * @return whether the engine may start; else the gate says why not
     * @throws StartRefusedException if members know, or knew, that this data directory must not be used
     */
    public boolean mayTakePart(
            Optional<FenceRecord> remembered, Set<String> baseUrls, Duration wait, NodeFencer fence, ServingGate gate)
            throws StartRefusedException {
        if (remembered.isPresent()) {
            FenceRecord known = remembered.get();
            if (known.kind().isDisowned()) {
                throw refused(
                        NodeFencer.disowned(self, known.kind(), known.toldBy()).message());
            }
            NodeFencer.closeAgain(self, known, gate);
            return false;
        }
        try (HelloSender exchange = new HelloSender(client, () -> baseUrls, this::mine, fence::consider)) {
            exchange.onceNow(wait);
        }
        if (fence.disowned().isPresent()) {
            throw refused(fence.disowned().get());
        }
        return !fence.isSilenced();
    }

    private StartRefusedException refused(String reason) {
        return new StartRefusedException(reason, ReplaceRemedy.of(self.nodeId()));
    }

    /** Not a member's hello yet: nobody records its boot id before the answers were judged. */
    public PeerHello mine() {
        return PeerHello.question(
                self.description(),
                self.clusterId().toString(),
                self.epoch(),
                state.applied().index());
    }
}

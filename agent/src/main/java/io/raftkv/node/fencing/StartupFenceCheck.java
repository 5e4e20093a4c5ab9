package io.raftkv.node.fencing;

import io.raftkv.api.StopCause;
import io.raftkv.api.cluster.MinimumVersion;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.command.StateHeader;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.cluster.NodeIdentity;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Checks with the other members, before the engine starts, whether this node may participate. */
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
     * @return whether the engine may start; if not, the gate holds the reason
     * @throws StartRefusedException if a member reports, or previously reported, that this data directory must not be
     *     used, or if a running member is older than the {@link MinimumVersion}
     */
    public boolean mayParticipate(Set<String> baseUrls, Duration wait, NodeFencer fence) throws StartRefusedException {
        Queue<PeerHello> responses = new ConcurrentLinkedQueue<>();
        try (HelloSender exchange =
                new HelloSender(fence.evaluating(client::hello), () -> baseUrls, this::localHello, responses::add)) {
            if (!fence.hasEvidence()) {
                exchange.sendAndWait(wait);
            }
            // The second round confirms or refutes the evidence.
            if (fence.hasEvidence() && fence.dataDirProblem().isEmpty()) {
                exchange.sendAndWait(wait);
            }
        }
        for (PeerHello response : responses) {
            rejectOldMember(response);
        }
        if (fence.dataDirProblem().isPresent()) {
            throw startupError(fence.dataDirProblem().get());
        }
        return fence.admitEngine();
    }

    /** Only a response counts, because the member records in an old data directory must not prevent a start. */
    private void rejectOldMember(PeerHello peer) throws StartRefusedException {
        boolean isMember = self.clusterId().toString().equals(peer.clusterId())
                && peer.epoch() == self.epoch()
                && !Boolean.TRUE.equals(peer.removed());
        if (isMember && !MinimumVersion.isMetBy(peer.node().reads().newest())) {
            throw new StartRefusedException(
                    StopCause.UNKNOWN,
                    "the member " + peer.nodeId() + " runs raftkv-agent " + peer.version() + ", which is too old to"
                            + " serve with this version",
                    "on every node, including this one, " + MinimumVersion.REMEDY);
        }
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

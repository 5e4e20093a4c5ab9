package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.util.ThreadId;
import io.raftkv.raft.Membership;
import io.raftkv.raft.MembershipChangeException;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Changes the configuration by one member at a time, so that the majorities before and after always share a member
 * (Raft thesis, section 4.1). Every call may be repeated: it succeeds if the change is already done.
 */
final class MembershipChanges {
    private final Node node;
    private final Supplier<Membership> current;

    /** @param current the configuration as this leader has it, committed or not */
    MembershipChanges(Node node, Supplier<Membership> current) {
        this.node = node;
        this.current = current;
    }

    CompletableFuture<Void> addNonvoter(PeerAddress peer) {
        return onLeader(() -> {
            Membership membership = current.get();
            if (membership.nonvoters().contains(peer) || membership.voters().contains(peer)) {
                return done();
            }
            return change(closure -> node.addLearners(List.of(PeerConverter.toEngine(peer)), closure));
        });
    }

    /** Promotion takes two steps, because the engine refuses a configuration in which a nonvoter becomes a voter. */
    CompletableFuture<Void> addVoter(PeerAddress peer) {
        return onLeader(() -> {
            Membership membership = current.get();
            if (membership.voters().contains(peer)) {
                return done();
            }
            PeerId peerId = PeerConverter.toEngine(peer);
            if (!membership.nonvoters().contains(peer)) {
                return addPeer(peerId);
            }
            return change(closure -> node.removeLearners(List.of(peerId), closure))
                    .thenCompose(ignored -> addPeer(peerId));
        });
    }

    private CompletableFuture<Void> addPeer(PeerId peer) {
        CompletableFuture<Void> added = change(closure -> node.addPeer(peer, closure));
        recheckCaughtUp(peer);
        return added;
    }

    /**
     * The engine first asks a new voter how far it is, and then waits for an answer that says it has caught up. If the answer is
     * quicker, no other one comes until somebody writes, and until then every change of members is refused.
     */
    private void recheckCaughtUp(PeerId peer) {
        ThreadId lock = EngineInternals.field(node, "replicatorGroup", ReplicatorGroup.class)
                .getReplicator(peer);
        Object replicator = lock == null ? null : lock.lock();
        if (replicator == null) {
            return;
        }
        try {
            // Before the first answer, the engine assumes that the member has everything.
            if (EngineInternals.field(replicator, "hasSucceeded", Boolean.class)) {
                EngineInternals.call(replicator, "notifyOnCaughtUp", RaftError.SUCCESS.getNumber(), false);
            }
        } finally {
            lock.unlock();
        }
    }

    CompletableFuture<Void> remove(PeerAddress peer) {
        return onLeader(() -> {
            Membership membership = current.get();
            PeerId peerId = PeerConverter.toEngine(peer);
            if (membership.voters().contains(peer)) {
                return change(closure -> node.removePeer(peerId, closure));
            }
            // Also for a node that is neither: the engine refuses while another change is in progress, for example the
            // one that gives this node its vote.
            return change(closure -> node.removeLearners(List.of(peerId), closure));
        });
    }

    private CompletableFuture<Void> onLeader(Supplier<CompletableFuture<Void>> change) {
        if (!node.isLeader(false)) {
            return CompletableFuture.failedFuture(new ProposalRejectedException(
                    ProposalRejectionReason.NOT_LEADER, "only the leader can change the configuration"));
        }
        return change.get();
    }

    private static CompletableFuture<Void> change(Consumer<Closure> call) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        try {
            call.accept(status -> complete(result, status));
        } catch (IllegalArgumentException | IllegalStateException e) {
            result.completeExceptionally(new MembershipChangeException(e.getMessage()));
        }
        return result;
    }

    private static void complete(CompletableFuture<Void> result, Status status) {
        if (status.isOk()) {
            result.complete(null);
        } else {
            result.completeExceptionally(JraftErrorMapper.ofMembershipChange(status));
        }
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }
}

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
 * Changes the configuration one member at a time, so that the old and new quorums always overlap (Raft thesis, section
 * 4.1). All calls are idempotent.
 */
final class MembershipChanger {
    private final Node node;
    private final Supplier<Membership> current;

    /**
     * Creates an instance for a node.
     *
     * @param current supplies the leader's latest configuration, committed or not
     */
    MembershipChanger(Node node, Supplier<Membership> current) {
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

    /**
     * Adds a voter. Promotion takes two steps, because the engine rejects a configuration that turns a nonvoter into a
     * voter.
     */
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
     * Works around a race in the engine, which probes a new voter before it starts waiting for a response that shows
     * the voter has caught up. If the response arrives first, no other follows until the next write, and all membership
     * changes are rejected meanwhile.
     */
    private void recheckCaughtUp(PeerId peer) {
        ThreadId lock = EngineInternals.field(node, "replicatorGroup", ReplicatorGroup.class)
                .getReplicator(peer);
        Object replicator = lock == null ? null : lock.lock();
        if (replicator == null) {
            return;
        }
        try {
            // Before the first response, the engine assumes that the member has the entire log.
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
            // Call the engine even for a non-member, so that it rejects the removal during another change, such as this
            // peer's promotion.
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

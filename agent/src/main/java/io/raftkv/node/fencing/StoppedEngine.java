package io.raftkv.node.fencing;

import io.raftkv.command.CommandGroup;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.RaftEngine;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A placeholder engine for a node that must not participate in Raft. It neither votes nor accepts entries. */
public final class StoppedEngine implements RaftEngine {
    private final long appliedIndex;
    private final long lastLogIndex;

    /**
     * @param appliedIndex the last index applied to this node's state
     * @param lastLogIndex the last index in this node's log
     */
    public StoppedEngine(long appliedIndex, long lastLogIndex) {
        this.appliedIndex = appliedIndex;
        this.lastLogIndex = lastLogIndex;
    }

    @Override
    public EngineStatus status() {
        return new EngineStatus(
                EngineRole.INACTIVE,
                Optional.empty(),
                0,
                appliedIndex,
                appliedIndex,
                lastLogIndex,
                new Membership(List.of(), List.of()));
    }

    @Override
    public Map<PeerAddress, PeerProgress> progress() {
        return Map.of();
    }

    @Override
    public CompletableFuture<ProposalResult> propose(CommandGroup group) {
        return rejected();
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return rejected();
    }

    @Override
    public CompletableFuture<Void> addNonvoter(PeerAddress peer) {
        return rejected();
    }

    @Override
    public CompletableFuture<Void> addVoter(PeerAddress peer) {
        return rejected();
    }

    @Override
    public CompletableFuture<Void> remove(PeerAddress peer) {
        return rejected();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerAddress to) {
        return rejected();
    }

    @Override
    public CompletableFuture<SnapshotManifest> snapshot() {
        return rejected();
    }

    @Override
    public void close() {}

    private static <T> CompletableFuture<T> rejected() {
        return CompletableFuture.failedFuture(new ProposalRejectedException(
                ProposalRejectionReason.STOPPED, "this node's Raft engine is not running"));
    }
}

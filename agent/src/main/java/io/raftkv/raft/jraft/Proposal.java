package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.raftkv.command.CommandGroup;
import io.raftkv.raft.ProposalResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An in-flight proposal. The engine keeps it with the log entry and passes it to the state machine, so the proposing
 * node does not need to decode its own commands.
 */
final class Proposal implements Closure {
    private final CommandGroup group;
    private final Consumer<Proposal> onCompleted;
    private final CompletableFuture<ProposalResult> future = new CompletableFuture<>();

    /**
     * Creates a proposal.
     *
     * @param onCompleted called when the outcome is known
     */
    Proposal(CommandGroup group, Consumer<Proposal> onCompleted) {
        this.group = group;
        this.onCompleted = onCompleted;
    }

    CommandGroup group() {
        return group;
    }

    CompletableFuture<ProposalResult> future() {
        return future;
    }

    /** Completes the proposal after it has been applied locally. */
    void succeed(ProposalResult proposalResult) {
        onCompleted.accept(this);
        future.complete(proposalResult);
    }

    void fail(RuntimeException cause) {
        onCompleted.accept(this);
        future.completeExceptionally(cause);
    }

    /**
     * Fails the proposal when the engine abandons the entry. Success is reported only by the state machine, with the
     * results.
     */
    @Override
    public void run(Status status) {
        fail(JraftErrorMapper.ofProposal(status));
    }
}

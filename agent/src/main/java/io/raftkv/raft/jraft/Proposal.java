package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.raftkv.command.CommandGroup;
import io.raftkv.raft.ProposalResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One entry in progress. The engine keeps it together with the entry and returns it to the state machine, which then
 * need not decode what this node has encoded itself.
 */
final class Proposal implements Closure {
    private final CommandGroup group;
    private final Consumer<Proposal> onCompleted;
    private final CompletableFuture<ProposalResult> future = new CompletableFuture<>();

    /** @param onCompleted hears when its outcome is known */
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

    /** Applied here. */
    void succeed(ProposalResult proposalResult) {
        onCompleted.accept(this);
        future.complete(proposalResult);
    }

    void fail(RuntimeException cause) {
        onCompleted.accept(this);
        future.completeExceptionally(cause);
    }

    /**
     * The engine gives up on the entry. Success is never reported here; the state machine reports it with the results.
     */
    @Override
    public void run(Status status) {
        fail(JraftErrorMapper.ofProposal(status));
    }
}

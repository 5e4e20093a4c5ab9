package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.node.expiry.LeaderOperations;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.raft.RaftEngine;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Adapts this node to the interface that key expiry and sessions use. */
record ExpiryNodeAdapter(
        RaftEngine engine,
        Supplier<Optional<ApiException>> servingCheck,
        LeaderTracker leadership,
        ReadIndexBatcher rounds,
        CommandSubmitter writer,
        Supplier<Optional<ApiException>> diskSpaceCheck)
        implements LeaderOperations {

    @Override
    public Optional<ApiException> rejection() {
        return servingCheck.get().or(leadership::notLeader);
    }

    @Override
    public Optional<ApiException> diskSpaceError() {
        return diskSpaceCheck.get();
    }

    /**
     * Confirms leadership with a read-index round. A round also succeeds on a follower, so the node must still lead in
     * the same term afterward.
     */
    @Override
    public CompletableFuture<?> confirmLeadership(long term) {
        return rounds.join().handle((index, failure) -> {
            if (!engine.isLeaderInTerm(term)) {
                throw new NotLeaderException(Optional.empty());
            }
            if (failure != null) {
                throw new ApiException(
                        leadership.readFailure(failure).code(),
                        "this node cannot confirm that it is the leader: try again, or use another node");
            }
            return index;
        });
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        return writer.submit(command, new RequestTrace());
    }
}

package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The leader operations that expiry and sessions depend on. No method blocks; futures fail with {@link ApiException}.
 */
public interface LeaderOperations {
    /**
     * Returns the reason, if any, that this node rejects session requests: it serves no clients, a member is too old to
     * support sessions, or another node is the leader.
     */
    Optional<ApiException> rejection();

    /** Returns the reason, if any, to reject writes that need disk space. */
    Optional<ApiException> diskSpaceError();

    /**
     * Runs a ReadIndex round. Completes if this node was the leader in the given term at some point after the call, and
     * has applied every write acknowledged before the call.
     */
    CompletableFuture<?> confirmLeadership(long term);

    /**
     * Completes when TTL and session commands may be proposed.
     *
     * @return whether this call was their first use in this cluster
     */
    CompletableFuture<Boolean> upgradeFormats(String caller);

    CompletableFuture<CommandResult> submit(Command command);
}

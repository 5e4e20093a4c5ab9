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
    /** Returns the reason, if any, to reject session requests: this node serves no clients, or is not the leader. */
    Optional<ApiException> rejection();

    /** Returns the reason, if any, to reject writes that need disk space. */
    Optional<ApiException> diskSpaceError();

    /**
     * Runs a ReadIndex round. Completes if this node was the leader in the given term at some point after the call, and
     * has applied every write acknowledged before the call.
     */
    CompletableFuture<?> confirmLeadership(long term);

    CompletableFuture<CommandResult> submit(Command command);
}

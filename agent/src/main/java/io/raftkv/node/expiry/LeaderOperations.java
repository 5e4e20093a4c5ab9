package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What expiry and sessions need of their node. Nothing here waits; futures fail with {@link ApiException}. */
public interface LeaderOperations {
    /** Why this node serves no sessions: it serves nobody, a member is too old for them, or another node leads. */
    Optional<ApiException> rejection();

    /** Why nothing may be written that needs space. */
    Optional<ApiException> diskSpaceError();

    /**
     * A ReadIndex round: completes if this node led in this term at a moment after the call, and has applied all that was
     * acknowledged before the call.
     */
    CompletableFuture<?> confirmLeadership(long term);

    /**
     * Completes when timed commands may be proposed.
     *
     * @return whether this call was their first use in this cluster
     */
    CompletableFuture<Boolean> upgradeFormats(String caller);

    CompletableFuture<CommandResult> submit(Command command);
}

package io.raftkv.node.write;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.raft.CoarseTimeouts;
import io.raftkv.raft.Proposer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Proposes commands for both key spaces and translates engine failures into client errors. Once a command has been
 * proposed, a timeout means that its outcome is unknown.
 */
public final class CommandSubmitter {
    private final Proposer proposer;
    private final Function<Throwable, ApiException> errorMapper;
    private final Duration requestTimeout;

    /** @param errorMapper translates an engine failure into a client error */
    public CommandSubmitter(Proposer proposer, Function<Throwable, ApiException> errorMapper, Duration requestTimeout) {
        this.proposer = proposer;
        this.errorMapper = errorMapper;
        this.requestTimeout = requestTimeout;
    }

    /**
     * Proposes a command. The future fails with {@link ApiException}, or with an exception that identifies the leader
     * if nothing was proposed on this node.
     */
    public CompletableFuture<CommandResult> submit(Command command, RequestTrace trace) {
        return CoarseTimeouts.failAfter(requestTimeout, proposer.submit(command, trace))
                .handle((result, failure) -> {
                    if (failure != null) {
                        throw new CompletionException(errorMapper.apply(failure));
                    }
                    return result;
                });
    }

    /** Proposes a command and blocks for the result. Call only from a dedicated thread, never from a callback. */
    public CommandResult submitAndWait(Command command) {
        try {
            return submit(command, new RequestTrace()).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ApiException apiError) {
                throw apiError;
            }
            throw new ApiException(ErrorCode.INTERNAL, "the write failed: " + e.getCause());
        }
    }
}

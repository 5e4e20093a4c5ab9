package io.raftkv.node.write;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.raft.CoarseTimeouts;
import io.raftkv.raft.Proposer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Proposes commands for both key spaces and translates engine failures into client errors. Once a command has been
 * proposed, a timeout means that its outcome is unknown.
 */
public final class CommandSubmitter {
    private final Proposer proposer;
    private final IntFunction<Optional<ApiException>> formatCheck;
    private final Function<Throwable, ApiException> errorMapper;
    private final Duration requestTimeout;

    /**
     * @param formatCheck returns an error if a member cannot read the given version of the command format
     * @param errorMapper translates an engine failure into a client error
     */
    public CommandSubmitter(
            Proposer proposer,
            IntFunction<Optional<ApiException>> formatCheck,
            Function<Throwable, ApiException> errorMapper,
            Duration requestTimeout) {
        this.proposer = proposer;
        this.formatCheck = formatCheck;
        this.errorMapper = errorMapper;
        this.requestTimeout = requestTimeout;
    }

    /**
     * Proposes a command. The future fails with {@link ApiException}, or with an exception that identifies the leader
     * if nothing was proposed on this node.
     */
    public CompletableFuture<CommandResult> submit(Command command, RequestTrace trace) {
        Optional<ApiException> unreadable = formatCheck.apply(command.formatVersion());
        if (unreadable.isPresent()) {
            return CompletableFuture.failedFuture(unreadable.get());
        }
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

package io.raftkv.node.write;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.raft.Proposer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Writes commands of both key spaces to the log, and turns failures of the engine into what a client may conclude from
 * them. Once a command has been proposed, a timeout means that its outcome is unknown.
 */
public final class CommandWriter {
    private final Proposer proposer;
    private final Function<Throwable, ApiException> errorMapper;
    private final Duration requestTimeout;

    /** @param errorMapper what a client may conclude from a failure of the engine */
    public CommandWriter(Proposer proposer, Function<Throwable, ApiException> errorMapper, Duration requestTimeout) {
        this.proposer = proposer;
        this.errorMapper = errorMapper;
        this.requestTimeout = requestTimeout;
    }

    /** Fails with {@link ApiException}, or an exception that names the leader when nothing was proposed here. */
    public CompletableFuture<CommandResult> submit(Command command, RequestTrace trace) {
        return proposer.submit(command, trace)
                .orTimeout(requestTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((result, failure) -> {
                    if (failure != null) {
                        throw new CompletionException(errorMapper.apply(failure));
                    }
                    return result;
                });
    }

    /** Waits for the result. Only for threads of our own that have nothing else to do, never for callbacks. */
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

package io.raftkv.node;

import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs transactions and reads consistent views of the state. Futures fail as those of {@link KvService} do. */
public interface TransactionService {
    /** Runs a query of one key on a view, which is valid only during the call. */
    <T> CompletableFuture<T> lookUp(ReadConsistency consistency, Function<KeySpaceReader, T> query);

    /** Works like {@link KvService#scan}, on threads that have a reserve and that lookups do not wait for. */
    <T> CompletableFuture<T> scan(WorkingMemory memory, ReadConsistency consistency, Function<KeySpaceReader, T> query);

    /** Runs a query on the threads for scans. The view must stay open until the future completes. */
    <T> CompletableFuture<T> scan(WorkingMemory memory, KeySpaceView view, Function<KeySpaceReader, T> query);

    /** Opens a view for a series of scans. The caller must close the view. */
    CompletableFuture<KeySpaceView> openView(ReadConsistency consistency);

    /** Returns the meter for the age of stale reads. */
    StalenessMeter staleness();

    /** Proposes a transaction. The Consul API must be enabled. */
    default CompletableFuture<CommandResult> transact(List<TransactionStep> steps, RequestTrace trace) {
        // Releasing a lock must work on a full disk, or the lock's next holder would wait for the session's end.
        boolean grows = steps.stream().anyMatch(step -> step.type().setsValue() && step.type() != StepType.UNLOCK);
        return propose(new Command.Transaction(steps), grows, trace);
    }

    /**
     * Proposes a command whose format version is enabled.
     *
     * @param grows whether to reject the command if disk space is low
     */
    CompletableFuture<CommandResult> propose(Command command, boolean grows, RequestTrace trace);
}

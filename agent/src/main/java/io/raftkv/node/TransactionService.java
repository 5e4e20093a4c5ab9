package io.raftkv.node;

import io.raftkv.command.CommandResult;
import io.raftkv.command.TransactionStep;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs transactions and reads consistent views of the state. Futures fail as those of {@link KvService} do. */
public interface TransactionService {
    /** Runs a query of a few keys on a view, which is valid only during the call. */
    <T> CompletableFuture<T> lookUp(ReadConsistency consistency, Function<KeySpaceReader, T> query);

    /** Runs a query that may read many keys, on threads that lookups do not wait for. */
    <T> CompletableFuture<T> scan(ReadConsistency consistency, Function<KeySpaceReader, T> query);

    /** Proposes a transaction. The Consul API must be enabled. */
    CompletableFuture<CommandResult> transact(List<TransactionStep> steps, RequestTrace trace);
}

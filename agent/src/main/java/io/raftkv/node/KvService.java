package io.raftkv.node;

import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.Mutation;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads and writes keys in the data space. Futures fail with {@link io.raftkv.api.ApiException}, or with
 * {@code NotLeaderException} if a write must go to another node.
 */
public interface KvService {
    /** @param trace receives the timing breakdown before the future completes, as it does for writes */
    CompletableFuture<Optional<StoredValue>> get(Bytes key, ReadConsistency consistency, RequestTrace trace);

    /** Applies all mutations in order if every condition holds. See {@link io.raftkv.command.Command.Write}. */
    CompletableFuture<CommandResult> write(List<Condition> conditions, List<Mutation> mutations, RequestTrace trace);

    CompletableFuture<ListPage> list(WorkingMemory memory, ListQuery query, ReadConsistency consistency);

    /** Runs a query of several keys on a view, which is valid only during the call and charges what it returns. */
    <T> CompletableFuture<T> scan(WorkingMemory memory, ReadConsistency consistency, Function<KeySpaceReader, T> query);
}

package io.raftkv.node.watch;

import io.raftkv.api.ApiException;
import io.raftkv.command.KeyRange;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The node operations that watches depend on. No method blocks; futures fail with {@link ApiException}. */
public interface WatchBackend {
    /** Returns the reason that the node rejects requests, or empty while it is serving. */
    Optional<ApiException> rejection();

    /** Runs a ReadIndex round, which completes when this node has applied every write acknowledged before the call. */
    CompletableFuture<?> awaitReadIndex();

    /** Reads a key range from local state, up to the given key and byte limits. */
    CompletableFuture<RangeContents> readRange(
            Client client, KeyRange range, boolean values, int maxKeys, long maxBytes);

    /** Returns the oldest revision of the revision history, or empty if that history is disabled. */
    Optional<Long> historyFloor();

    /** Runs a short query on a view of the local state. */
    <T> CompletableFuture<T> lookUp(Function<KeySpaceReader, T> query);

    LimitLog limitLog();
}

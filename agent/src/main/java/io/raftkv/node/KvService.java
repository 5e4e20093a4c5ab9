package io.raftkv.node;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command.Condition;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandResult;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.store.KeyEnd;
import io.raftkv.store.KeyRange;
import io.raftkv.store.StoredValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and writes of the data space. Futures fail with {@link io.raftkv.api.ApiException}, or with
 * {@code NotLeaderException} when a write must go to another node.
 */
public interface KvService {
    /** @param trace is told where the time went, before the future completes; so is that of a write */
    CompletableFuture<Optional<StoredValue>> get(Bytes key, Consistency consistency, RequestTrace trace);

    /** All mutations, in order, if every condition holds; see {@link io.raftkv.command.Command.Write}. */
    CompletableFuture<CommandResult> write(List<Condition> conditions, List<Mutation> mutations, RequestTrace trace);

    CompletableFuture<Page> list(ListQuery query, Consistency consistency);

    /**
     * Which keys to list.
     *
     * @param limit at most this many keys
     * @param values are left out of the page unless asked for
     * @param bytesMax stop once the page has more bytes than this, because a page of large values must fit into memory
     */
    record ListQuery(KeyRange range, boolean reverse, int limit, boolean values, long bytesMax) {}

    /**
     * One consistent page, in the order asked for.
     *
     * @param revision of the state that it shows
     */
    record Page(List<Item> items, boolean hasMore, long revision) {}

    /**
     * @param value {@code null} when values were not asked for
     * @param end {@code null} for a key that stays
     */
    record Item(Bytes key, long revision, Bytes value, KeyEnd end) {}

    /** How fresh a read must be. */
    public enum Consistency {
        /** Sees every write acknowledged before it began. */
        LINEARIZABLE,
        /** Whatever this node has applied; answers without a leader. */
        STALE
    }
}

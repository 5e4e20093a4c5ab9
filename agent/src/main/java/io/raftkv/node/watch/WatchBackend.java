package io.raftkv.node.watch;

import io.raftkv.api.ApiException;
import io.raftkv.statemachine.KeyRange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What watches need of their node. Nothing here waits; futures fail with {@link ApiException}. */
public interface WatchBackend {
    /** Why the node does not serve; empty while it does. */
    Optional<ApiException> rejection();

    boolean isLeader();

    /** A ReadIndex round: completes when this node has applied all that was acknowledged before the call. */
    CompletableFuture<?> awaitReadIndex();

    /**
     * Makes the leader send a heartbeat now. May fail with anything.
     *
     * @return its commit index, when this node has applied that
     */
    CompletableFuture<Long> pollCommitIndex();

    /** The keys of a range as this node has them now; it stops after so many keys or bytes. */
    CompletableFuture<RangeContents> readRange(KeyRange range, boolean values, int maxKeys, long maxBytes);
}

package io.raftkv.node.watch;

import java.time.Duration;

/**
 * The memory limits and timeouts for watches.
 *
 * @param historyBytes the watch buffer size, raised if necessary to fit the largest change
 * @param heldBytes the limit for all in-flight writes; a separate limit of the same size applies to initial states
 * @param bookmark the idle time after which a stream gets a bookmark
 * @param doubt the time without a successful ReadIndex round after which watches end
 * @param write the write timeout after which a client is disconnected
 */
public record WatchLimits(int historyBytes, long heldBytes, Duration bookmark, Duration doubt, Duration write) {
    private static final int HEAP_SHARES = 32;

    /** @param historyBytes {@code watch.history} */
    public static WatchLimits of(long historyBytes, long heapBytes) {
        long share = heapBytes / HEAP_SHARES;
        return new WatchLimits(
                Math.toIntExact(Math.min(historyBytes, share)),
                share,
                Duration.ofSeconds(15),
                Duration.ofSeconds(10),
                Duration.ofSeconds(20));
    }
}

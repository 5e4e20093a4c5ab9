package io.raftkv.node.watch;

import java.time.Duration;

/**
 * @param historyBytes is raised to what the largest change needs
 * @param heldBytes for writes under way to all watchers together, and as much again for contents after a reset
 * @param bookmark a stream that was sent nothing for this long gets a bookmark
 * @param doubt watches end when no round was confirmed for this long
 * @param write a client that has not taken a write in this time is disconnected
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

package io.raftkv.raft;

import io.raftkv.util.Check;
import java.time.Duration;

/**
 * Decides when a node makes a snapshot by itself: after enough operations, but never so often that snapshots take more
 * than a tenth of the time. Pure decision.
 *
 * @param everyOperations mutations since the newest snapshot that make a new one worthwhile
 * @param minInterval least time between the ends of two automatic snapshots
 * @param offset added to every interval, different on each node, so that replicas do not stall together
 */
public record SnapshotPolicy(long everyOperations, Duration minInterval, Duration offset) {
    private static final int DURATION_FACTOR = 10;

    public SnapshotPolicy {
        Check.argument(everyOperations >= 1, "snapshot_every below 1: %s", everyOperations);
        Check.argument(!minInterval.isNegative(), "interval is negative: %s", minInterval);
        Check.argument(!offset.isNegative(), "offset is negative: %s", offset);
    }

    /** The same, for when a snapshot is worthwhile however few operations there were. */
    public SnapshotPolicy afterAnyOperation() {
        return new SnapshotPolicy(1, minInterval, offset);
    }

    /**
     * @param operationsSinceSnapshot mutations applied since the newest published one
     * @param sinceLast since the last one ended, or since the node started
     * @param lastDuration how long the last one took, zero before the first
     */
    public boolean isDue(long operationsSinceSnapshot, Duration sinceLast, Duration lastDuration) {
        if (operationsSinceSnapshot < everyOperations) {
            return false;
        }
        Duration byCost = lastDuration.multipliedBy(DURATION_FACTOR);
        Duration interval = minInterval.compareTo(byCost) >= 0 ? minInterval : byCost;
        return sinceLast.compareTo(interval.plus(offset)) >= 0;
    }
}

package io.raftkv.raft;

import io.raftkv.util.Check;
import java.time.Duration;

/**
 * Decides when a node takes a routine snapshot: after enough operations, but never so often that snapshots take more
 * than a tenth of the time. Has no side effects.
 *
 * @param everyOperations the number of mutations since the latest snapshot that triggers another
 * @param minInterval the minimum time between the ends of two automatic snapshots
 * @param offset per-node jitter added to each interval, so that replicas do not stall together
 */
public record SnapshotPolicy(long everyOperations, Duration minInterval, Duration offset) {
    private static final int DURATION_FACTOR = 10;

    public SnapshotPolicy {
        Check.argument(everyOperations >= 1, "snapshot_every below 1: %s", everyOperations);
        Check.argument(!minInterval.isNegative(), "interval is negative: %s", minInterval);
        Check.argument(!offset.isNegative(), "offset is negative: %s", offset);
    }

    /** Returns a copy of this policy with a threshold of one operation. */
    public SnapshotPolicy afterAnyOperation() {
        return new SnapshotPolicy(1, minInterval, offset);
    }

    /**
     * Returns whether a snapshot is due.
     *
     * @param operationsSinceSnapshot mutations applied since the latest published snapshot
     * @param sinceLast time since the last snapshot ended, or since the node started
     * @param lastDuration the last snapshot's duration, or zero if there was none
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

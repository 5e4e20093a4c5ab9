package io.raftkv.wal;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Keeps part of the log from being deleted while a backup is in progress. */
public final class LogHold implements AutoCloseable {
    /** The log's lock is not fair, so this pause lets a waiting append acquire it. */
    private static final long YIELD_NANOS = 1_000_000;

    private final WalIndex index;
    private final long firstIndex;
    private final LongSupplier requestedFirstIndex;
    private final BooleanSupplier deleteOldest;
    private final Runnable release;

    /**
     * Acquires a hold.
     *
     * @param requestedFirstIndex supplies the first index that compaction must keep
     * @param deleteOldest deletes the oldest unneeded segment, if any
     */
    LogHold(WalIndex index, long firstIndex, LongSupplier requestedFirstIndex, BooleanSupplier deleteOldest) {
        this.index = index;
        this.firstIndex = firstIndex;
        this.requestedFirstIndex = requestedFirstIndex;
        this.deleteOldest = deleteOldest;
        this.release = index.hold(firstIndex);
    }

    /** Returns the disk space that releasing this hold would free, unless another hold also needs it. */
    public long retainedBytes() {
        return index.bytesBetween(firstIndex, requestedFirstIndex.getAsLong());
    }

    /**
     * Releases the hold and immediately deletes the segments that only it retained, because the disk may fill before
     * the next snapshot. There may be a thousand segments, each needing an fsync, so appends may run between deletions.
     */
    @Override
    public void close() {
        release.run();
        while (deleteOldest.getAsBoolean()) {
            LockSupport.parkNanos(YIELD_NANOS);
        }
    }
}

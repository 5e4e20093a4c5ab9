package io.raftkv.wal;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Keeps part of the log from being deleted while a backup is in progress. */
public final class LogHold implements AutoCloseable {
    /** The lock on the log is not fair. This is long enough for a waiting append to take it. */
    private static final long YIELD_NANOS = 1_000_000;

    private final WalIndex index;
    private final long firstIndex;
    private final LongSupplier requestedFirstIndex;
    private final BooleanSupplier deleteOldest;
    private final Runnable release;

    /**
     * @param requestedFirstIndex the first entry that is needed by others
     * @param deleteOldest deletes the oldest segment that nobody needs, if there is one
     */
    LogHold(WalIndex index, long firstIndex, LongSupplier requestedFirstIndex, BooleanSupplier deleteOldest) {
        this.index = index;
        this.firstIndex = firstIndex;
        this.requestedFirstIndex = requestedFirstIndex;
        this.deleteOldest = deleteOldest;
        this.release = index.hold(firstIndex);
    }

    /** Bytes on disk that would be free without this hold, unless another hold needs them too. */
    public long retainedBytes() {
        return index.bytesBetween(firstIndex, requestedFirstIndex.getAsLong());
    }

    /**
     * Deletes at once what only this hold had kept. The next truncation comes only with the next snapshot, and the
     * disk may be full before that. There may be a thousand segments, and each deletion is forced, so appends get a
     * turn between two of them.
     */
    @Override
    public void close() {
        release.run();
        while (deleteOldest.getAsBoolean()) {
            LockSupport.parkNanos(YIELD_NANOS);
        }
    }
}

package io.raftkv.backup;

import java.io.IOException;
import java.time.Instant;

/** Signals that the archives do not cover the restore target. Reports the nearest entry that they do contain. */
public final class TargetNotCoveredException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long nearestIndex;

    /**
     * Creates the exception.
     *
     * @param side {@code start} or {@code end}, whichever end of the archives is nearest to the target
     */
    TargetNotCoveredException(RestoreTarget target, String side, long index, long stampMillis) {
        super("the archives do not contain " + target + ": they " + side + " with index " + index + " ("
                + Instant.ofEpochMilli(stampMillis) + ")");
        this.nearestIndex = index;
    }

    /**
     * Creates the exception for a time that cannot be located, because the archives' clock readings are inconsistent.
     */
    TargetNotCoveredException(RestoreTarget target, String clockFault, long index) {
        super("cannot restore to " + target + " because a clock was wrong: " + clockFault
                + "; use --to-index with an index from raftkvctl kv history KEY -o wide");
        this.nearestIndex = index;
    }

    public long nearestIndex() {
        return nearestIndex;
    }
}

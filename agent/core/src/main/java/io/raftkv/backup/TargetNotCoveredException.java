package io.raftkv.backup;

import java.io.IOException;
import java.time.Instant;

/** The archives do not contain the moment that a restore asked for. Names the nearest ones that they do contain. */
public final class TargetNotCoveredException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long nearestIndex;

    /** @param side {@code start} or {@code end}: where the archives have the entry that is nearest to the target */
    TargetNotCoveredException(RestoreTarget target, String side, long index, long stampMillis) {
        super("the archives do not contain " + target + ": they " + side + " with index " + index + " ("
                + Instant.ofEpochMilli(stampMillis) + ")");
        this.nearestIndex = index;
    }

    public long nearestIndex() {
        return nearestIndex;
    }
}

package io.raftkv.backup;

import io.raftkv.util.Check;
import java.time.Instant;

/** The index or time that a restore is asked to return to. */
public sealed interface RestoreTarget {
    RestoreTarget LATEST = new Latest();

    /**
     * Returns whether an entry comes after the target.
     *
     * @param stampMillis the leader's timestamp at that entry
     */
    boolean isPassedBy(long index, long stampMillis);

    /** The last available entry. */
    record Latest() implements RestoreTarget {
        @Override
        public boolean isPassedBy(long index, long stampMillis) {
            return false;
        }

        @Override
        public String toString() {
            return "the end";
        }
    }

    /** The state after the entry {@code wanted}. */
    record AtIndex(long wanted) implements RestoreTarget {
        public AtIndex {
            Check.argument(wanted >= 0, "negative index: %s", wanted);
        }

        @Override
        public boolean isPassedBy(long index, long stampMillis) {
            return index > wanted;
        }

        @Override
        public String toString() {
            return "index " + wanted;
        }
    }

    /**
     * The state after the last entry whose leader timestamp is at or before the given time. See {@link TimeCoverage}
     * for the times that a chain covers.
     */
    record AtTime(Instant wanted) implements RestoreTarget {
        @Override
        public boolean isPassedBy(long index, long stampMillis) {
            return stampMillis > wanted.toEpochMilli();
        }

        @Override
        public String toString() {
            return wanted.toString();
        }
    }
}

package io.raftkv.backup;

import io.raftkv.util.Check;
import java.time.Instant;

/** The moment in a history to which a restore goes back. */
public sealed interface RestoreTarget {
    RestoreTarget LATEST = new Latest();

    /** Whether an entry comes after what is wanted. @param stampMillis leader's time at that entry */
    boolean isPassedBy(long index, long stampMillis);

    /** Whether a history that ends with this entry contains the target. */
    boolean isReachedBy(long index, long stampMillis);

    /** The last entry that there is. */
    record Latest() implements RestoreTarget {
        @Override
        public boolean isPassedBy(long index, long stampMillis) {
            return false;
        }

        @Override
        public boolean isReachedBy(long index, long stampMillis) {
            return true;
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
        public boolean isReachedBy(long index, long stampMillis) {
            return index >= wanted;
        }

        @Override
        public String toString() {
            return "index " + wanted;
        }
    }

    /**
     * The state after the last entry whose leader's time is not later than this. A history that ends earlier does not
     * contain it, because nobody could tell whether something was written in between.
     */
    record AtTime(Instant wanted) implements RestoreTarget {
        @Override
        public boolean isPassedBy(long index, long stampMillis) {
            return stampMillis > wanted.toEpochMilli();
        }

        @Override
        public boolean isReachedBy(long index, long stampMillis) {
            return stampMillis >= wanted.toEpochMilli();
        }

        @Override
        public String toString() {
            return wanted.toString();
        }
    }
}

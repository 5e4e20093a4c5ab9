package io.raftkv.raft.jraft;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Records the duration of the local write and fsync for the last few thousand entries. Supports one writer and any
 * number of readers.
 */
final class FsyncLatencyRecorder {
    /** A power of two that exceeds the number of entries that can be fsynced but not yet applied. */
    static final int ENTRIES_KEPT = 4096;

    /** Returned for an entry that is too old or has not been fsynced locally. */
    static final long UNKNOWN = -1;

    private final AtomicLongArray indexes = new AtomicLongArray(ENTRIES_KEPT);
    private final AtomicLongArray nanos = new AtomicLongArray(ENTRIES_KEPT);

    void recordFsync(long firstIndex, int entries, long durationNanos) {
        for (int i = 0; i < entries; i++) {
            int slot = slot(firstIndex + i);
            nanos.set(slot, durationNanos);
            indexes.set(slot, firstIndex + i);
        }
    }

    long get(long index) {
        int slot = slot(index);
        return indexes.get(slot) == index ? nanos.get(slot) : UNKNOWN;
    }

    private static int slot(long index) {
        return (int) (index & ENTRIES_KEPT - 1);
    }
}

package io.raftkv.wal;

import java.io.IOException;

/** Is told what the log does, for metrics. Called on the thread that did it: be quick, never throw. */
public interface WalListener {
    WalListener NONE = new WalListener() {};

    /** One group commit: written and forced. */
    default void appended(int entries, long bytes, long fsyncNanos) {}

    /** Segments that a snapshot made superfluous were deleted. */
    default void compacted(long bytes, long nanos) {}

    /** Such segments could not be deleted; {@link #failed} follows. */
    default void compactionFailed() {}

    /** A write or force failed; the log is closed for good. */
    default void failed(String operation, Exception cause) {}

    /** An entry could not be read back. */
    default void readFailed(IOException cause) {}
}

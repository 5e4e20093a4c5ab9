package io.raftkv.wal;

import java.io.IOException;

/**
 * Observes WAL operations for metrics. Callbacks run on the operation's thread, and must return quickly without
 * throwing.
 */
public interface WalListener {
    WalListener NONE = new WalListener() {};

    /** Called after a batch is written and fsynced. */
    default void appended(int entries, long bytes, long fsyncNanos) {}

    /** Called after segments covered by a snapshot are deleted. */
    default void compacted(long bytes, long nanos) {}

    /** Called before {@link #failed} if compaction cannot delete a segment. */
    default void compactionFailed() {}

    /** Called when a write or fsync fails, which closes the log permanently. */
    default void failed(String operation, Exception cause) {}

    /** Called when an entry cannot be read. */
    default void readFailed(IOException cause) {}
}

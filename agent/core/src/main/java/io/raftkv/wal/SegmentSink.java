package io.raftkv.wal;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Receives exported segments one at a time, each as a sequential stream of bytes. */
public interface SegmentSink {
    /** Starts a segment with the given file name. */
    void begin(String fileName) throws IOException;

    /** Appends bytes, which must be consumed before this method returns. */
    void write(ByteBuffer bytes) throws IOException;

    /** Reports an entry after its bytes have been written. */
    default void onEntry(WalEntry entry) {}

    /** Completes the current segment. */
    void end() throws IOException;
}

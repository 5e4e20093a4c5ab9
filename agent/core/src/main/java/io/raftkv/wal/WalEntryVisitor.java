package io.raftkv.wal;

import java.io.IOException;
import java.nio.file.Path;

/** Receives each WAL entry in order, before the scan's verdict is known. */
public interface WalEntryVisitor {
    /**
     * Visits one entry.
     *
     * @param lengthBytes the size of the entire record
     */
    void entry(WalEntry entry, Path file, long offsetBytes, long lengthBytes) throws IOException;
}

package io.raftkv.wal;

import java.io.IOException;
import java.nio.file.Path;

/** Hears every entry in order, before the verdict is known. */
public interface WalEntryVisitor {
    /** @param lengthBytes of the whole record */
    void entry(WalEntry entry, Path file, long offsetBytes, long lengthBytes) throws IOException;
}

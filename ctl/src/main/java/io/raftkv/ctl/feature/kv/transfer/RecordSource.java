package io.raftkv.ctl.feature.kv.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Supplies the records for an import. Not thread-safe. */
interface RecordSource extends Closeable {
    /** @return the next record, or {@code null} at the end */
    TransferRecord next() throws IOException;

    long count();

    /** Returns the total size for progress reporting, or 0 if unknown. */
    long totalBytes();

    /** Returns the skipped inputs with reasons. The list is complete once {@link #next} has returned {@code null}. */
    List<String> skipped();

    @Override
    void close() throws IOException;
}

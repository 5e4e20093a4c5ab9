package io.raftkv.node;

import io.raftkv.command.LogPosition;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.LongSupplier;

/** A backup that is ready to be sent. Its snapshot and log are pinned until it is closed. */
public interface OutgoingBackup extends AutoCloseable {
    /** Returns the archive's default name, without the suffix. */
    String name();

    /** Returns the position of the backup's last log entry. */
    LogPosition last();

    /** Returns the uncompressed size of all files. The archive exceeds this by at most a few headers. */
    long contentBytes();

    /**
     * Writes the archive. After a failure, readers reject the partial output.
     *
     * @param requestNanos supplies the total duration of this node's key-value requests, to which the backup yields
     * @throws io.raftkv.api.ApiException if this node learns during the write that its data must not be used
     */
    void writeTo(OutputStream target, boolean compress, LongSupplier requestNanos) throws IOException;

    @Override
    void close();
}

package io.raftkv.node;

import io.raftkv.command.LogPosition;
import java.io.IOException;
import java.io.OutputStream;

/** A backup that a node is about to send. The snapshot and log that it needs are kept until it is closed. */
public interface OutgoingBackup extends AutoCloseable {
    /** The usual name of the archive, without its suffix. */
    String name();

    /** The instant that it represents: the last entry in it. */
    LogPosition last();

    /** Size of all its files before compression. Apart from a few headers, the archive is never larger. */
    long contentBytes();

    /**
     * Writes the archive. If this fails, no reader accepts what was written so far.
     *
     * @throws io.raftkv.api.ApiException if this node learns meanwhile that its data must not be used
     */
    void writeTo(OutputStream target) throws IOException;

    @Override
    void close();
}

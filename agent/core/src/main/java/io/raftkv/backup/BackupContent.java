package io.raftkv.backup;

import java.io.IOException;
import java.io.OutputStream;

/** The bytes of one archive, wherever they come from. */
public interface BackupContent {
    /** Size of its files before compression. Apart from a few headers, an archive never needs more space. */
    long sizeBytes();

    /** Writes the archive. If this fails, no reader accepts what was written so far. {@code target} stays open. */
    void writeTo(OutputStream target, BackupProgress progress) throws IOException;

    /**
     * Called with the result before the archive gets its name.
     *
     * @param sha256 of what {@link #writeTo} has written, 64 hexadecimal digits
     * @throws IOException if the sender sent something else
     */
    default void verifyReceived(String sha256) throws IOException {}
}

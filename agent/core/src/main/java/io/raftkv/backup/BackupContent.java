package io.raftkv.backup;

import java.io.IOException;
import java.io.OutputStream;

/** A source of one archive's bytes. */
public interface BackupContent {
    /** Returns the uncompressed size of the files. Apart from headers, the archive is never larger. */
    long sizeBytes();

    /** Writes the archive and leaves {@code target} open. On failure, the partial output is not a valid archive. */
    void writeTo(OutputStream target, BackupProgressListener progress) throws IOException;

    /**
     * Checks the received content before the archive is published under its final name.
     *
     * @param sha256 the digest of the bytes that {@link #writeTo} wrote, as 64 hexadecimal digits
     * @throws IOException if the content differs from what was sent
     */
    default void verifyReceived(String sha256) throws IOException {}
}

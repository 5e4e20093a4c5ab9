package io.raftkv.backup;

import io.raftkv.util.Sha256;
import java.io.IOException;
import java.io.OutputStream;

/** The content of one file in an archive, read in chunks. */
interface ArchiveEntryContent {
    int CHUNK_BYTES = 256 << 10;

    /**
     * Reads the next chunk.
     *
     * @return the number of bytes read, or -1 at the end of the file
     */
    int read(byte[] target) throws IOException;

    /**
     * Copies the remaining content.
     *
     * @return the SHA-256 of the copied bytes, as 64 hexadecimal digits
     */
    default String copyTo(OutputStream target) throws IOException {
        Sha256 digest = new Sha256();
        byte[] buffer = new byte[CHUNK_BYTES];
        for (int count = read(buffer); count >= 0; count = read(buffer)) {
            digest.update(buffer, count);
            target.write(buffer, 0, count);
        }
        return digest.hex();
    }
}

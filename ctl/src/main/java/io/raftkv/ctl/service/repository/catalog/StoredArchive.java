package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.backup.ArchiveInputStream;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The file-level properties of an archive, independent of its contents.
 *
 * @param sha256 the digest of the file
 * @param keyId the encryption key's ID
 */
public record StoredArchive(String name, long sizeBytes, String sha256, Optional<String> keyId) {
    private static final int BUFFER_BYTES = 1 << 20;

    /**
     * Reads the file to compute its size and digest.
     *
     * @param progress receives the number of bytes read so far
     */
    public static StoredArchive read(Path file, String name, Optional<String> keyId, LongConsumer progress)
            throws IOException {
        MessageDigest digest = Sha256.newDigest();
        long size = 0;
        try (InputStream input = ArchiveInputStream.open(file)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                digest.update(buffer, 0, count);
                size += count;
                progress.accept(size);
            }
        }
        return new StoredArchive(name, size, HexFormat.of().formatHex(digest.digest()), keyId);
    }
}

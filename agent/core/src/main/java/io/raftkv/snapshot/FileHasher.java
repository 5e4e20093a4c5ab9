package io.raftkv.snapshot;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.IntConsumer;

/** Computes SHA-256 digests of files as 64 lowercase hexadecimal digits. */
public final class FileHasher {
    private static final int BUFFER_BYTES = 256 << 10;

    private FileHasher() {}

    public static String sha256(Disk disk, Path path) throws IOException {
        return sha256(disk, path, bytes -> {});
    }

    /**
     * Hashes a file with throttling.
     *
     * @param throttle receives the size of each chunk read, and may block
     */
    static String sha256(Disk disk, Path path, IntConsumer throttle) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        try (DiskFile file = disk.openForReading(path)) {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            long position = 0;
            while (file.read(buffer.clear(), position) > 0) {
                position += buffer.position();
                digest.update(buffer.flip());
                throttle.accept(buffer.limit());
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}

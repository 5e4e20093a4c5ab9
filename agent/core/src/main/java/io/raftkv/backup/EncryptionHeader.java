package io.raftkv.backup;

import io.raftkv.util.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The header of an encrypted archive; see {@code agent/docs/formats/encryption.md}. Its checksum distinguishes
 * corruption from a wrong key. The header is authenticated only by decrypting the first frame.
 */
record EncryptionHeader(byte[] keyId, byte[] salt) {
    static final int SIZE_BYTES = 48;
    static final int SALT_BYTES = 16;
    static final int FORMAT_VERSION = 1;
    static final int FRAME_BYTES = 64 << 10;
    private static final byte[] MAGIC = "RKVBKENC".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_OFFSET = SIZE_BYTES - Integer.BYTES;

    byte[] encode() {
        ByteBuffer header = ByteBuffer.allocate(SIZE_BYTES);
        header.put(MAGIC)
                .putInt(FORMAT_VERSION)
                .putInt(FRAME_BYTES)
                .put(keyId)
                .put(salt)
                .putInt(0);
        header.putInt(Checksum.crc32c(header.array(), 0, CHECKSUM_OFFSET));
        return header.array();
    }

    static boolean hasMagic(byte[] start) {
        return start.length >= MAGIC.length && Arrays.equals(start, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    /** Reads a file's header, or returns empty if the file is not an encrypted archive. */
    static Optional<EncryptionHeader> of(Path file) throws IOException {
        try (InputStream input = ArchiveInputStream.open(file)) {
            byte[] start = input.readNBytes(SIZE_BYTES);
            return hasMagic(start) ? Optional.of(decode(file, start)) : Optional.empty();
        }
    }

    static EncryptionHeader decode(Path archive, byte[] bytes) throws BackupInvalidException {
        if (bytes.length < SIZE_BYTES) {
            throw new BackupInvalidException(archive, "it is incomplete: it ends inside its header");
        }
        ByteBuffer header = ByteBuffer.wrap(bytes);
        if (header.getInt(CHECKSUM_OFFSET) != Checksum.crc32c(bytes, 0, CHECKSUM_OFFSET)) {
            throw new BackupInvalidException(archive, "its encryption header is corrupt");
        }
        int version = header.getInt(MAGIC.length);
        int frame = header.getInt(MAGIC.length + Integer.BYTES);
        if (version != FORMAT_VERSION || frame != FRAME_BYTES) {
            throw new BackupInvalidException(
                    archive,
                    "its encryption has format version " + version + ", but this binary supports only "
                            + FORMAT_VERSION);
        }
        int keyOffset = MAGIC.length + 2 * Integer.BYTES;
        int saltOffset = keyOffset + BackupKey.ID_BYTES;
        return new EncryptionHeader(
                Arrays.copyOfRange(bytes, keyOffset, saltOffset),
                Arrays.copyOfRange(bytes, saltOffset, saltOffset + SALT_BYTES));
    }

    String keyIdText() {
        return HexFormat.of().formatHex(keyId);
    }
}

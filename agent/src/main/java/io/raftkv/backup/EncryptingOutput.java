package io.raftkv.backup;

import io.raftkv.backup.ArchiveReader.ArchiveInput;
import io.raftkv.check.Check.InvariantViolation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts everything that is written to it, frame by frame. Call {@link #finish} at the end; without it, the archive
 * counts as incomplete.
 */
final class EncryptingOutput extends OutputStream {
    private final OutputStream target;
    private final FrameCipher cipher;
    private final byte[] frame = new byte[EncryptionHeader.FRAME_BYTES];
    private final byte[] encrypted = new byte[EncryptionHeader.FRAME_BYTES + FrameCipher.TAG_BYTES];
    private int length;
    private long number;
    private boolean finished;

    /** @param target should be buffered, because it gets many small writes */
    public EncryptingOutput(OutputStream target, BackupKey key) throws IOException {
        this(target, key, salt());
    }

    /** @param salt random, never the same twice for one key */
    EncryptingOutput(OutputStream target, BackupKey key, byte[] salt) throws IOException {
        this.target = target;
        EncryptionHeader header = new EncryptionHeader(key.idBytes(), salt);
        this.cipher = new FrameCipher(key, header);
        target.write(header.encode());
    }

    private static byte[] salt() {
        byte[] salt = new byte[EncryptionHeader.SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return salt;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    /** A full frame is kept back until more data comes, because it might be the last one. */
    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        int from = offset;
        int left = count;
        while (left > 0) {
            if (length == frame.length) {
                writeFrame(false);
            }
            int taken = Math.min(left, frame.length - length);
            System.arraycopy(bytes, from, frame, length, taken);
            length += taken;
            from += taken;
            left -= taken;
        }
    }

    private void writeFrame(boolean last) throws IOException {
        if (finished) {
            throw new IOException("nothing can follow the last frame");
        }
        target.write(encrypted, 0, cipher.encrypt(number, last, frame, length, encrypted));
        number++;
        length = 0;
    }

    /** Writes the last frame, which may be empty. */
    public void finish() throws IOException {
        writeFrame(true);
        finished = true;
        target.flush();
    }

    @Override
    public void flush() throws IOException {
        target.flush();
    }

    /** Does not finish the archive: after a failure, it must not look complete. */
    @Override
    public void close() throws IOException {
        target.close();
    }

    /**
     * The first bytes of an encrypted archive; see {@code agent/docs/formats/encryption.md}. The checksum distinguishes
     * damage from a wrong key. Only the first frame proves that nobody forged the header.
     */
    record EncryptionHeader(byte[] keyId, byte[] salt) {
        static final int SIZE_BYTES = 48;
        static final int SALT_BYTES = 16;
        static final int FORMAT_VERSION = 1;
        static final int FRAME_BYTES = 64 << 10;
        private static final byte[] MAGIC = "RKVBKENC".getBytes(StandardCharsets.US_ASCII);
        private static final int CHECKSUM_AT = SIZE_BYTES - Integer.BYTES;

        byte[] encode() {
            ByteBuffer header = ByteBuffer.allocate(SIZE_BYTES);
            header.put(MAGIC)
                    .putInt(FORMAT_VERSION)
                    .putInt(FRAME_BYTES)
                    .put(keyId)
                    .put(salt)
                    .putInt(0);
            header.putInt(checksum(header.array()));
            return header.array();
        }

        static boolean begins(byte[] start) {
            return start.length >= MAGIC.length && Arrays.equals(start, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
        }

        /** Whether a file is an encrypted archive, and which key it needs. */
        static Optional<EncryptionHeader> of(Path file) throws IOException {
            try (InputStream input = ArchiveInput.open(file)) {
                byte[] start = input.readNBytes(SIZE_BYTES);
                return begins(start) ? Optional.of(decode(file, start)) : Optional.empty();
            }
        }

        static EncryptionHeader decode(Path archive, byte[] bytes) throws BackupInvalidException {
            if (bytes.length < SIZE_BYTES) {
                throw new BackupInvalidException(archive, "it is incomplete: it ends inside its header");
            }
            ByteBuffer header = ByteBuffer.wrap(bytes);
            if (header.getInt(CHECKSUM_AT) != checksum(bytes)) {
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
            int keyAt = MAGIC.length + 2 * Integer.BYTES;
            int saltAt = keyAt + BackupKey.ID_BYTES;
            return new EncryptionHeader(
                    Arrays.copyOfRange(bytes, keyAt, saltAt), Arrays.copyOfRange(bytes, saltAt, saltAt + SALT_BYTES));
        }

        String keyIdText() {
            return HexFormat.of().formatHex(keyId);
        }

        private static int checksum(byte[] header) {
            CRC32C crc = new CRC32C();
            crc.update(header, 0, CHECKSUM_AT);
            return (int) crc.getValue();
        }
    }

    /**
     * AES-256-GCM over frames. The nonce contains the number of the frame and whether it is the last one. So the
     * authentication fails if a frame was moved, left out or repeated, or if the archive was cut.
     */
    static final class FrameCipher {
        static final int TAG_BYTES = 16;
        private static final int NONCE_BYTES = 12;
        private static final int NUMBER_AT = 3;

        private final SecretKeySpec key;
        private final Cipher cipher;

        FrameCipher(BackupKey key, EncryptionHeader header) {
            this.key = key.ofArchive(header.encode());
            try {
                this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
            } catch (GeneralSecurityException e) {
                throw new InvariantViolation("AES/GCM is unavailable", e);
            }
        }

        /** @return the bytes written into {@code target} */
        int encrypt(long number, boolean last, byte[] frame, int length, byte[] target) {
            try {
                cipher.init(Cipher.ENCRYPT_MODE, key, nonce(number, last));
                return cipher.doFinal(frame, 0, length, target, 0);
            } catch (GeneralSecurityException e) {
                throw new InvariantViolation("unexpected encryption failure", e);
            }
        }

        /** @return the bytes written into {@code target}; empty if this is not the expected frame */
        Optional<Integer> decrypt(long number, boolean last, byte[] frame, int length, byte[] target) {
            try {
                cipher.init(Cipher.DECRYPT_MODE, key, nonce(number, last));
                return Optional.of(cipher.doFinal(frame, 0, length, target, 0));
            } catch (AEADBadTagException e) {
                return Optional.empty();
            } catch (GeneralSecurityException e) {
                throw new InvariantViolation("unexpected decryption failure", e);
            }
        }

        private static GCMParameterSpec nonce(long number, boolean last) {
            ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);
            nonce.putLong(NUMBER_AT, number);
            nonce.put(NONCE_BYTES - 1, (byte) (last ? 1 : 0));
            return new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce.array());
        }
    }
}

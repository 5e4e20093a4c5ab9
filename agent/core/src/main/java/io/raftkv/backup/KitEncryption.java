package io.raftkv.backup;

import io.raftkv.util.Checksum;
import io.raftkv.util.InvariantViolation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Arrays;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Encrypts a recovery kit like an archive, with a key that PBKDF2 (RFC 8018) derives from a passphrase. See
 * {@code agent/docs/formats/kit.md}.
 */
public final class KitEncryption {
    private static final byte[] MAGIC = "RKVRCKIT".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT_VERSION = 1;
    private static final int ITERATIONS = 600_000;
    /** Limits the CPU time that opening a file can take. */
    private static final int ITERATIONS_MAX = 20_000_000;

    private static final int KEY_BITS = 256;
    private static final int SALT_BYTES = 16;
    private static final int CHECKSUM_OFFSET = 32;
    private static final int HEADER_BYTES = CHECKSUM_OFFSET + Integer.BYTES;

    private KitEncryption() {}

    /** Returns whether a file begins like a recovery kit. */
    public static boolean isKit(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return hasMagic(in.readNBytes(MAGIC.length));
        }
    }

    private static boolean hasMagic(byte[] bytes) {
        return Arrays.equals(Arrays.copyOf(bytes, MAGIC.length), MAGIC);
    }

    public static byte[] encrypt(byte[] plaintext, char[] passphrase) throws IOException {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        byte[] header = new byte[HEADER_BYTES];
        ByteBuffer fields = ByteBuffer.wrap(header)
                .put(MAGIC)
                .putInt(FORMAT_VERSION)
                .putInt(ITERATIONS)
                .put(salt);
        fields.putInt(Checksum.crc32c(header, 0, CHECKSUM_OFFSET));
        ByteArrayOutputStream stored = new ByteArrayOutputStream();
        stored.write(header);
        try (EncryptingOutputStream out = new EncryptingOutputStream(stored, derive(passphrase, salt, ITERATIONS))) {
            out.write(plaintext);
            out.finish();
        }
        return stored.toByteArray();
    }

    /**
     * Returns the plaintext after authenticating all of it.
     *
     * @param file the path to use in messages
     * @throws BackupKeyException if the passphrase is wrong
     * @throws BackupInvalidException if the bytes are not an intact kit of a supported version
     */
    public static byte[] decrypt(Path file, byte[] stored, char[] passphrase) throws IOException {
        int framesOffset = HEADER_BYTES + EncryptionHeader.SIZE_BYTES;
        if (!hasMagic(stored)) {
            throw new BackupInvalidException(file, "it is not a recovery kit, or its header is corrupt");
        }
        if (stored.length <= framesOffset) {
            throw new BackupInvalidException(file, "it is truncated");
        }
        ByteBuffer fields = ByteBuffer.wrap(stored).position(MAGIC.length);
        int version = fields.getInt();
        int iterations = fields.getInt();
        byte[] salt = new byte[SALT_BYTES];
        fields.get(salt);
        if (fields.getInt() != Checksum.crc32c(stored, 0, CHECKSUM_OFFSET)) {
            throw new BackupInvalidException(file, "its header is corrupt");
        }
        if (version != FORMAT_VERSION || iterations < 1 || iterations > ITERATIONS_MAX) {
            throw new BackupInvalidException(
                    file, "it needs a newer raftkvctl (format version " + version + ", " + iterations + " iterations)");
        }
        EncryptionHeader header = EncryptionHeader.decode(file, Arrays.copyOfRange(stored, HEADER_BYTES, framesOffset));
        BackupKey key = derive(passphrase, salt, iterations);
        if (!key.id().equals(header.keyIdText())) {
            throw new BackupKeyException("wrong passphrase for " + file);
        }
        InputStream frames = new ByteArrayInputStream(stored, framesOffset, stored.length - framesOffset);
        try (InputStream in = new DecryptingInputStream(file, frames, header, key)) {
            return in.readAllBytes();
        }
    }

    /** Normalizes the passphrase first, because systems encode accented letters differently. */
    private static BackupKey derive(char[] passphrase, byte[] salt, int iterations) {
        char[] normalized = Normalizer.normalize(new String(passphrase), Normalizer.Form.NFC)
                .toCharArray();
        try {
            return new BackupKey(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(normalized, salt, iterations, KEY_BITS))
                    .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("PBKDF2WithHmacSHA256 is unavailable", e);
        }
    }
}

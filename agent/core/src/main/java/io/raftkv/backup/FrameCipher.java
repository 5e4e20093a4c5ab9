package io.raftkv.backup;

import io.raftkv.util.InvariantViolation;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts frames with AES-256-GCM. The nonce contains the frame number and a final-frame flag, so
 * authentication fails if a frame is moved, dropped or repeated, or if the archive is truncated.
 */
final class FrameCipher {
    static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int FRAME_NUMBER_OFFSET = 3;

    private final SecretKeySpec key;
    private final Cipher cipher;

    FrameCipher(BackupKey key, EncryptionHeader header) {
        this.key = key.deriveArchiveKey(header.encode());
        try {
            this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("AES/GCM is unavailable", e);
        }
    }

    /**
     * Encrypts a frame.
     *
     * @return the number of bytes written to {@code target}
     */
    int encrypt(long frameNumber, boolean last, byte[] frame, int length, byte[] target) {
        try {
            cipher.init(Cipher.ENCRYPT_MODE, key, nonce(frameNumber, last));
            return cipher.doFinal(frame, 0, length, target, 0);
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("unexpected encryption failure", e);
        }
    }

    /**
     * Decrypts a frame.
     *
     * @return the number of bytes written to {@code target}; empty if authentication fails
     */
    Optional<Integer> decrypt(long frameNumber, boolean last, byte[] frame, int length, byte[] target) {
        try {
            cipher.init(Cipher.DECRYPT_MODE, key, nonce(frameNumber, last));
            return Optional.of(cipher.doFinal(frame, 0, length, target, 0));
        } catch (AEADBadTagException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new InvariantViolation("unexpected decryption failure", e);
        }
    }

    private static GCMParameterSpec nonce(long frameNumber, boolean last) {
        ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);
        nonce.putLong(FRAME_NUMBER_OFFSET, frameNumber);
        nonce.put(NONCE_BYTES - 1, (byte) (last ? 1 : 0));
        return new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce.array());
    }
}

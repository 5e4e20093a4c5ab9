package io.raftkv.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.security.SecureRandom;

/** Encrypts an archive frame by frame. The archive is incomplete until {@link #finish} is called. */
final class EncryptingOutputStream extends OutputStream {
    private final OutputStream target;
    private final FrameCipher cipher;
    private final byte[] frame = new byte[EncryptionHeader.FRAME_BYTES];
    private final byte[] encrypted = new byte[EncryptionHeader.FRAME_BYTES + FrameCipher.TAG_BYTES];
    private int length;
    private long frameNumber;
    private boolean finished;

    /**
     * Creates a stream with a random salt.
     *
     * @param target should be buffered, because it receives many small writes
     */
    public EncryptingOutputStream(OutputStream target, BackupKey key) throws IOException {
        this(target, key, salt());
    }

    /**
     * Creates a stream with the given salt.
     *
     * @param salt a random value that is never reused with the same key
     */
    EncryptingOutputStream(OutputStream target, BackupKey key, byte[] salt) throws IOException {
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

    /** Buffers a full frame until more data arrives, because it might be the final frame. */
    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        int from = offset;
        int remaining = count;
        while (remaining > 0) {
            if (length == frame.length) {
                writeFrame(false);
            }
            int copied = Math.min(remaining, frame.length - length);
            System.arraycopy(bytes, from, frame, length, copied);
            length += copied;
            from += copied;
            remaining -= copied;
        }
    }

    private void writeFrame(boolean last) throws IOException {
        if (finished) {
            throw new IOException("nothing can follow the last frame");
        }
        target.write(encrypted, 0, cipher.encrypt(frameNumber, last, frame, length, encrypted));
        frameNumber++;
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

    /** Closes the target without finishing the archive, so that a failed archive does not appear complete. */
    @Override
    public void close() throws IOException {
        target.close();
    }
}

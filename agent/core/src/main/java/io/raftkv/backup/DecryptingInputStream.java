package io.raftkv.backup;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Decrypts an archive frame by frame. Returns only authenticated bytes, and reports the end of the stream only after
 * the final frame. After a failure, every call throws the same exception.
 */
public final class DecryptingInputStream extends InputStream {
    private static final int BUFFER_BYTES = 256 << 10;

    private final Path archive;
    private final InputStream source;
    private final FrameCipher cipher;
    private final byte[] encrypted = new byte[EncryptionHeader.FRAME_BYTES + FrameCipher.TAG_BYTES];
    private final byte[] frame = new byte[EncryptionHeader.FRAME_BYTES];
    /** The first byte of the next frame, or -1 if there is none. */
    private int lookahead;

    private int position;
    private int length;
    private long frameNumber;
    private boolean ended;
    private IOException failure;

    /**
     * Creates a decrypting stream.
     *
     * @param archive the path to use in messages
     * @param source a stream positioned after {@code header}
     */
    DecryptingInputStream(Path archive, InputStream source, EncryptionHeader header, BackupKey key) throws IOException {
        this.archive = archive;
        this.source = source;
        this.cipher = new FrameCipher(key, header);
        this.lookahead = source.read();
    }

    /**
     * Opens an archive's plaintext, for a host that needs the data but must not receive the key.
     *
     * @param key required only for an encrypted archive
     * @throws BackupKeyException if the archive is encrypted and the key is missing or wrong
     */
    public static InputStream openPlaintext(Path archive, Optional<BackupKey> key) throws IOException {
        Optional<EncryptionHeader> header = EncryptionHeader.of(archive);
        InputStream stored = ArchiveInputStream.open(archive);
        if (header.isEmpty()) {
            return stored;
        }
        try {
            return open(archive, new BufferedInputStream(stored, BUFFER_BYTES), header.get(), key);
        } catch (IOException e) {
            stored.close();
            throw e;
        }
    }

    /**
     * Checks the key and skips the header.
     *
     * @throws BackupKeyException if the key is missing or wrong
     */
    static InputStream open(Path archive, InputStream source, EncryptionHeader header, Optional<BackupKey> key)
            throws IOException {
        if (key.isEmpty()) {
            throw new BackupKeyException("backup " + archive + " is encrypted with key " + header.keyIdText()
                    + ", but no key was given; specify that key with --key-file");
        }
        Optional<BackupKey> matching = key.get().find(header.keyIdText());
        if (matching.isEmpty()) {
            throw new BackupKeyException("backup " + archive + " is encrypted with key " + header.keyIdText()
                    + ", but the key file contains key " + key.get().id());
        }
        source.skipNBytes(EncryptionHeader.SIZE_BYTES);
        return new DecryptingInputStream(archive, source, header, matching.get());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
        if (count == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int copied = Math.min(count, length - position);
        System.arraycopy(frame, position, target, offset, copied);
        position += copied;
        return copied;
    }

    /** Returns the bytes left in the frame. The gzip stream calls this to detect whether another member follows. */
    @Override
    public int available() throws IOException {
        return fill() ? length - position : 0;
    }

    private boolean fill() throws IOException {
        if (failure != null) {
            throw failure;
        }
        try {
            while (position == length && !ended) {
                nextFrame();
            }
        } catch (IOException e) {
            failure = e;
            throw e;
        }
        return position < length;
    }

    private void nextFrame() throws IOException {
        if (lookahead < 0) {
            throw new EOFException("the archive ends before its last frame");
        }
        encrypted[0] = (byte) lookahead;
        int count = 1 + source.readNBytes(encrypted, 1, encrypted.length - 1);
        lookahead = count == encrypted.length ? source.read() : -1;
        boolean last = lookahead < 0;
        Optional<Integer> decrypted = count < FrameCipher.TAG_BYTES
                ? Optional.empty()
                : cipher.decrypt(frameNumber, last, encrypted, count, frame);
        if (decrypted.isEmpty()) {
            throw new BackupInvalidException(archive, "frame " + frameNumber + " " + describeFailure(count, last));
        }
        frameNumber++;
        position = 0;
        length = decrypted.get();
        ended = last;
    }

    private String describeFailure(int count, boolean last) {
        boolean intact = count >= FrameCipher.TAG_BYTES
                && cipher.decrypt(frameNumber, !last, encrypted, count, frame).isPresent();
        if (!intact) {
            return "is corrupt, incomplete, or in the wrong place";
        }
        return last
                ? "should not be the last one: the rest is missing"
                : "should be the last one: there is extra data after it";
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}

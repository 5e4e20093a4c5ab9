package io.raftkv.ctl.base.client;

import io.raftkv.util.Sha256;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.util.function.LongConsumer;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/** A backup archive that is being streamed from an agent. */
public final class BackupStream implements Closeable {
    private static final int BUFFER_BYTES = 256 << 10;

    private final Endpoint endpoint;
    private final StreamedReply reply;
    private final boolean compress;
    private final Sha256 uncompressedDigest = new Sha256();

    /** @param compress whether the agent sends an uncompressed archive, which is compressed while it is copied */
    BackupStream(Endpoint endpoint, StreamedReply reply, boolean compress) {
        this.compress = compress;
        this.endpoint = endpoint;
        this.reply = reply;
    }

    /** Returns the uncompressed size. The archive is at most slightly larger, and often smaller. */
    public long contentBytes() {
        try {
            return Long.parseLong(
                    reply.head().header("x-raftkv-backup-content-bytes").orElse("0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /**
     * Copies the whole archive. Call {@link #verifyChecksum} afterward to verify it.
     *
     * @throws BackupTransferException if the agent or the connection failed mid-transfer, which makes the copy unusable
     * @throws IOException if writing to {@code target} fails
     */
    public void copyTo(OutputStream target, LongConsumer progress) throws IOException {
        if (compress) {
            compressTo(target, progress);
            return;
        }
        byte[] buffer = new byte[BUFFER_BYTES];
        long copied = 0;
        for (int count = read(buffer, 0, BUFFER_BYTES); count >= 0; count = read(buffer, 0, BUFFER_BYTES)) {
            target.write(buffer, 0, count);
            copied += count;
            progress.accept(copied);
        }
    }

    /**
     * Compares the copy's digest with the agent's, unless a proxy dropped that trailer.
     *
     * @throws BackupTransferException if they differ
     */
    public void verifyChecksum(String sha256) throws BackupTransferException {
        String sent = reply.trailers().get("x-raftkv-backup-sha256");
        if (sent != null && !sent.equals(compress ? uncompressedDigest.hex() : sha256)) {
            throw new BackupTransferException(
                    "the backup from " + endpoint + " was corrupted in transit (checksum mismatch)", null);
        }
    }

    private void compressTo(OutputStream target, LongConsumer progress) throws IOException {
        InputStream body = new UncompressedBody(progress);
        try (InputStream tar = new GZIPInputStream(body, BUFFER_BYTES);
                FastGzipStream compressed = new FastGzipStream(target)) {
            tar.transferTo(compressed);
            body.transferTo(OutputStream.nullOutputStream()); // the checksum trailer follows the body
            compressed.finish();
        } catch (ZipException | EOFException e) {
            throw new BackupTransferException("the backup from " + endpoint + " was corrupted in transit", e);
        }
    }

    private int read(byte[] buffer, int offset, int length) throws BackupTransferException {
        try {
            InputStream body = reply.body();
            return body.read(buffer, offset, length);
        } catch (SocketTimeoutException e) {
            throw new BackupTransferException("the backup transfer from " + endpoint + " stalled", e);
        } catch (IOException e) {
            throw new BackupTransferException("the backup from " + endpoint + " was cut off: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        reply.connection().close();
    }

    /** Digests the bytes that the agent sent, because they differ from the compressed copy. */
    private final class UncompressedBody extends InputStream {
        private final LongConsumer progress;
        private long receivedBytes;

        UncompressedBody(LongConsumer progress) {
            this.progress = progress;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = BackupStream.this.read(buffer, offset, length);
            if (count > 0) {
                uncompressedDigest.update(buffer, offset, count);
                receivedBytes += count;
                progress.accept(receivedBytes);
            }
            return count;
        }
    }

    /** Compresses at the same level as an agent. Closing frees the deflater and leaves the target open. */
    private static final class FastGzipStream extends GZIPOutputStream {
        FastGzipStream(OutputStream target) throws IOException {
            super(target, BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }

        @Override
        public void close() {
            def.end();
        }
    }
}

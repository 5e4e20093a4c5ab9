package io.raftkv.ctl.base.client;

import io.raftkv.util.Sha256;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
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
    /** Digests the bytes that the agent sent, if they differ from the compressed copy. */
    private final MessageDigest uncompressedDigest = Sha256.newDigest();

    /** @param compress whether the agent sends an uncompressed archive, which is compressed while it is copied */
    BackupStream(Endpoint endpoint, StreamedReply reply, boolean compress) {
        this.compress = compress;
        this.endpoint = endpoint;
        this.reply = reply;
    }

    /** Returns the uncompressed size. The archive is at most slightly larger, and often smaller. */
    public long contentBytes() {
        return reply.head().number("x-raftkv-backup-content-bytes").orElse(0L);
    }

    /**
     * Copies the whole archive. Call {@link #verifyChecksum} afterward to verify it.
     *
     * @throws BackupTransferException if the agent or the connection failed mid-transfer, which makes the copy unusable
     * @throws IOException if writing to {@code target} fails
     */
    public void copyTo(OutputStream target, LongConsumer progress) throws IOException {
        if (!compress) {
            decompress(new CopiedBody(target, progress), OutputStream.nullOutputStream());
            return;
        }
        try (FastGzipStream compressed = new FastGzipStream(target)) {
            OutputStream digested = new DigestOutputStream(OutputStream.nullOutputStream(), uncompressedDigest);
            decompress(new CopiedBody(digested, progress), compressed);
            compressed.finish();
        }
    }

    /**
     * Compares the copy's digest with the agent's, unless a proxy dropped that trailer.
     *
     * @throws BackupTransferException if they differ
     */
    public void verifyChecksum(String sha256) throws BackupTransferException {
        String received = compress ? HexFormat.of().formatHex(uncompressedDigest.digest()) : sha256;
        if (!reply.trailer("X-Raftkv-Backup-SHA256").orElse(received).equals(received)) {
            throw new BackupTransferException(
                    "the backup from " + endpoint + " was corrupted in transit (checksum mismatch)", null);
        }
    }

    /** Only the gzip format shows whether the archive is complete, because a proxy may end a cut-off response normally. */
    private void decompress(CopiedBody body, OutputStream target) throws IOException {
        try (InputStream tar = new GZIPInputStream(body, BUFFER_BYTES)) {
            tar.transferTo(target);
            body.transferTo(OutputStream.nullOutputStream()); // the checksum trailer follows the body
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (EOFException e) {
            throw new BackupTransferException("the backup from " + endpoint + " was cut off before its end", e);
        } catch (ZipException e) {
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

    /** Copies the body while it is read. Errors are unchecked, because gzip ignores an error between two members. */
    private final class CopiedBody extends InputStream {
        private final OutputStream copy;
        private final LongConsumer progress;
        private long receivedBytes;

        CopiedBody(OutputStream copy, LongConsumer progress) {
            this.copy = copy;
            this.progress = progress;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            try {
                int count = BackupStream.this.read(buffer, offset, length);
                if (count > 0) {
                    copy.write(buffer, offset, count);
                    receivedBytes += count;
                    progress.accept(receivedBytes);
                }
                return count;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Makes gzip look for another member even if that member has not arrived yet. */
        @Override
        public int available() {
            return 1;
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

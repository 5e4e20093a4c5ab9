package io.raftkv.ctl.base.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.util.function.LongConsumer;

/** A backup archive that is being streamed from an agent. */
public final class BackupStream implements Closeable {
    private static final int BUFFER_BYTES = 256 << 10;

    private final Endpoint endpoint;
    private final StreamedReply reply;

    BackupStream(Endpoint endpoint, StreamedReply reply) {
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
        byte[] buffer = new byte[BUFFER_BYTES];
        long copied = 0;
        for (int count = read(buffer); count >= 0; count = read(buffer)) {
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
        if (sent != null && !sent.equals(sha256)) {
            throw new BackupTransferException(
                    "the backup from " + endpoint + " was corrupted in transit (checksum mismatch)", null);
        }
    }

    private int read(byte[] buffer) throws BackupTransferException {
        try {
            InputStream body = reply.body();
            return body.read(buffer);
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
}

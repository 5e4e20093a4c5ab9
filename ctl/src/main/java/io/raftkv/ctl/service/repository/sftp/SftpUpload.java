package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgressListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Deque;

/** A resumable upload of a local file to an SFTP server. */
final class SftpUpload extends SftpTransfer {
    /**
     * The number of bytes to write between fsyncs. A single fsync at the end could take so long that the lock would
     * expire.
     */
    private static final long UNSYNCED_BYTES_MAX = 256L << 20;

    private final FileChannel from;
    private final String to;
    private boolean started;

    private record PendingWrite(PendingSftpRequest reply, int length) {}

    SftpUpload(FileChannel from, String to, BackupProgressListener progress) throws IOException {
        super(from.size(), progress);
        this.from = from;
        this.to = to;
    }

    @Override
    void run(SftpClient files) throws IOException {
        SftpHandle handle = files.openForWriting(to, !started);
        started = true;
        byte[] block = new byte[files.blockBytes()];
        Deque<PendingWrite> inFlight = new ArrayDeque<>();
        long offset = doneBytes();
        long syncedOffset = offset;
        while (offset < sizeBytes) {
            int length = read(block, offset);
            digest(offset, block, 0, length);
            inFlight.add(new PendingWrite(files.write(handle, offset, block, length), length));
            offset += length;
            if (offset - syncedOffset >= UNSYNCED_BYTES_MAX) {
                inFlight.add(new PendingWrite(files.fsync(handle), 0));
                syncedOffset = offset;
            }
            while (inFlight.size() > IN_FLIGHT_BYTES_MAX / block.length) {
                awaitWrite(inFlight.remove());
            }
        }
        inFlight.add(new PendingWrite(files.fsync(handle), 0));
        inFlight.add(new PendingWrite(files.close(handle), 0));
        while (!inFlight.isEmpty()) {
            awaitWrite(inFlight.remove());
        }
    }

    private int read(byte[] block, long offset) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(block, 0, (int) Math.min(block.length, sizeBytes - offset));
        while (buffer.hasRemaining()) {
            if (from.read(buffer, offset + buffer.position()) < 0) {
                throw new IOException("a file was truncated during the upload");
            }
        }
        return buffer.limit();
    }

    private void awaitWrite(PendingWrite pendingWrite) throws IOException {
        SftpClient.awaitSuccess(pendingWrite.reply());
        advance(pendingWrite.length());
    }
}

package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgressListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;

/** A resumable download of a file from an SFTP server. */
final class SftpDownload extends SftpTransfer {
    private final String from;
    private final DownloadSink to;

    private record PendingRead(PendingSftpRequest reply, long offset, int length) {}

    SftpDownload(String from, long sizeBytes, DownloadSink to, BackupProgressListener progress) {
        super(sizeBytes, progress);
        this.from = from;
        this.to = to;
    }

    @Override
    void run(SftpClient files) throws IOException {
        SftpHandle handle = files.openForReading(from);
        try {
            int block = files.blockBytes();
            Deque<PendingRead> inFlight = new ArrayDeque<>();
            long requestedBytes = doneBytes();
            while (doneBytes() < sizeBytes) {
                while (requestedBytes < sizeBytes && inFlight.size() < IN_FLIGHT_BYTES_MAX / block) {
                    int length = (int) Math.min(block, sizeBytes - requestedBytes);
                    inFlight.add(new PendingRead(files.read(handle, requestedBytes, length), requestedBytes, length));
                    requestedBytes += length;
                }
                receive(files, handle, inFlight.remove());
            }
        } finally {
            files.close(handle);
        }
    }

    /** Receives one block, requesting the remainder after a short read. */
    private void receive(SftpClient files, SftpHandle handle, PendingRead pendingRead) throws IOException {
        ByteBuffer content = SftpClient.content(pendingRead.reply());
        long offset = pendingRead.offset();
        long end = offset + pendingRead.length();
        while (offset < end) {
            int length = content.remaining();
            if (length == 0) {
                throw new NoSuchFileException(
                        from, null, "the file is truncated after " + offset + " of " + sizeBytes + " bytes");
            }
            digest(offset, content.array(), content.arrayOffset() + content.position(), length);
            to.accept(offset, content);
            offset += length;
            advance(length);
            if (offset < end) {
                content = SftpClient.content(files.read(handle, offset, (int) (end - offset)));
            }
        }
    }
}

package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;

final class SftpDownload extends SftpTransfer {
    private final String from;
    private final DownloadSink to;

    private record PendingRead(PendingSftpRequest reply, long offset, int length) {}

    SftpDownload(String from, long sizeBytes, DownloadSink to, BackupProgress progress) {
        super(sizeBytes, progress);
        this.from = from;
        this.to = to;
    }

    @Override
    void run(SftpClient files) throws IOException {
        SftpHandle handle = files.openForReading(from);
        try {
            int block = files.blockBytes();
            Deque<PendingRead> underWay = new ArrayDeque<>();
            long asked = doneBytes();
            while (doneBytes() < sizeBytes) {
                while (asked < sizeBytes && underWay.size() < UNDER_WAY_BYTES_MAX / block) {
                    int length = (int) Math.min(block, sizeBytes - asked);
                    underWay.add(new PendingRead(files.read(handle, asked, length), asked, length));
                    asked += length;
                }
                take(files, handle, underWay.remove());
            }
        } finally {
            files.close(handle);
        }
    }

    /** A server may bring less than it was asked for. */
    private void take(SftpClient files, SftpHandle handle, PendingRead piece) throws IOException {
        ByteBuffer content = SftpClient.content(piece.reply());
        long offset = piece.offset();
        long end = offset + piece.length();
        while (offset < end) {
            int length = content.remaining();
            if (length == 0) {
                throw new NoSuchFileException(
                        from, null, "the file is truncated after " + offset + " of " + sizeBytes + " bytes");
            }
            digest(offset, content.array(), content.arrayOffset() + content.position(), length);
            to.take(offset, content);
            offset += length;
            arrived(length);
            if (offset < end) {
                content = SftpClient.content(files.read(handle, offset, (int) (end - offset)));
            }
        }
    }
}

package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Deque;

final class SftpUpload extends SftpTransfer {
    /**
     * As much may wait in the memory of the server until it is told to write it to its disk: all at once at the end
     * could take so long that the lock expires.
     */
    private static final long UNFORCED_BYTES_MAX = 256L << 20;

    private final FileChannel from;
    private final String to;
    private boolean begun;

    private record PendingWrite(PendingSftpRequest reply, int length) {}

    SftpUpload(FileChannel from, String to, BackupProgress progress) throws IOException {
        super(from.size(), progress);
        this.from = from;
        this.to = to;
    }

    @Override
    void run(SftpClient files) throws IOException {
        SftpHandle handle = files.openForWriting(to, !begun);
        begun = true;
        byte[] block = new byte[files.blockBytes()];
        Deque<PendingWrite> underWay = new ArrayDeque<>();
        long offset = doneBytes();
        long forced = offset;
        while (offset < sizeBytes) {
            int length = read(block, offset);
            digest(offset, block, 0, length);
            underWay.add(new PendingWrite(files.write(handle, offset, block, length), length));
            offset += length;
            if (offset - forced >= UNFORCED_BYTES_MAX) {
                underWay.add(new PendingWrite(files.force(handle), 0));
                forced = offset;
            }
            while (underWay.size() > UNDER_WAY_BYTES_MAX / block.length) {
                confirm(underWay.remove());
            }
        }
        underWay.add(new PendingWrite(files.force(handle), 0));
        underWay.add(new PendingWrite(files.close(handle), 0));
        while (!underWay.isEmpty()) {
            confirm(underWay.remove());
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

    private void confirm(PendingWrite piece) throws IOException {
        SftpClient.confirm(piece.reply());
        arrived(piece.length());
    }
}

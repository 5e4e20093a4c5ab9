package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgressListener;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import net.schmizz.sshj.sftp.OpenMode;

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

    SftpUpload(FileChannel from, String to, BackupProgressListener progress) throws IOException {
        super(from.size(), progress);
        this.from = from;
        this.to = to;
    }

    @Override
    void run(SftpClient files) throws IOException {
        SftpFile file = started
                ? files.open(to, OpenMode.WRITE, OpenMode.CREAT)
                : files.open(to, OpenMode.WRITE, OpenMode.CREAT, OpenMode.TRUNC);
        started = true;
        byte[] block = new byte[files.blockBytes()];
        int blocksInFlight = IN_FLIGHT_BYTES_MAX / block.length;
        long offset = doneBytes();
        long syncedOffset = offset;
        OutputStream writes = file.new RemoteFileOutputStream(offset, blocksInFlight);
        while (offset < sizeBytes) {
            int length = read(block, offset);
            digest(offset, block, length);
            writes.write(block, 0, length);
            offset += length;
            // The server has confirmed all writes except those in flight and the latest.
            advanceTo(offset - (blocksInFlight + 1L) * block.length);
            if (offset - syncedOffset >= UNSYNCED_BYTES_MAX) {
                file.fsync();
                syncedOffset = offset;
            }
        }
        file.commit(writes);
        advanceTo(sizeBytes);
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
}

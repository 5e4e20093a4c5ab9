package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.backup.BackupProgressListener;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import net.schmizz.sshj.sftp.OpenMode;

/** A resumable download of a file from an SFTP server. */
final class SftpDownload extends SftpTransfer {
    private final String from;
    private final OutputStream to;

    SftpDownload(String from, long sizeBytes, OutputStream to, BackupProgressListener progress) {
        super(sizeBytes, progress);
        this.from = from;
        this.to = to;
    }

    @Override
    void run(SftpClient files) throws IOException {
        byte[] block = new byte[files.blockBytes()];
        try (SftpFile file = files.open(from, OpenMode.READ)) {
            InputStream in = file
            .new ReadAheadRemoteFileInputStream(
                    IN_FLIGHT_BYTES_MAX / block.length, doneBytes(), sizeBytes - doneBytes());
            while (doneBytes() < sizeBytes) {
                int length = (int) Math.min(in.read(block), sizeBytes - doneBytes());
                if (length < 0) {
                    throw new NoSuchFileException(
                            from, null, "the file is truncated after " + doneBytes() + " of " + sizeBytes + " bytes");
                }
                digest(doneBytes(), block, length);
                to.write(block, 0, length);
                advanceTo(doneBytes() + length);
            }
        }
    }
}

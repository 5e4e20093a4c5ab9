package io.raftkv.backup;

import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;
import io.raftkv.disk.NotRegularFileException;
import io.raftkv.disk.UserPath;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An input stream over an archive file that counts the bytes read. */
public final class ArchiveInputStream extends FilterInputStream {
    private final Path archive;
    private long count;

    private ArchiveInputStream(Path archive, InputStream input) {
        super(input);
        this.archive = archive;
    }

    /**
     * Opens an archive.
     *
     * @throws java.nio.file.NoSuchFileException if it does not exist
     */
    public static ArchiveInputStream open(Path archive) throws IOException {
        return new ArchiveInputStream(archive, Files.newInputStream(requireSeekable(archive)));
    }

    /** Rejects a pipe, whose content would seem corrupt after the header has been read. */
    public static Path requireSeekable(Path archive) throws NotRegularFileException {
        return UserPath.requireSeekable(archive, "an archive is read more than once");
    }

    long count() {
        return count;
    }

    /** @throws BackupUnreadableException if the disk read fails */
    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /** @throws BackupUnreadableException if the disk read fails */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        try {
            int read = super.read(target, offset, length);
            count += Math.max(0, read);
            return read;
        } catch (ClosedChannelException closedByReader) {
            throw closedByReader;
        } catch (IOException e) {
            throw new BackupUnreadableException(archive, count, e);
        }
    }
}

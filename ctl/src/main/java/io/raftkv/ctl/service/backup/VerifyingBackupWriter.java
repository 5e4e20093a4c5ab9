package io.raftkv.ctl.service.backup;

import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.backup.WrittenArchive;
import io.raftkv.ctl.base.client.BackupTransferException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.Disk;
import io.raftkv.wal.WalGapException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Function;

/**
 * Writes an archive and verifies it by reading back every byte. Only then may the caller give the archive its final
 * name.
 */
public final class VerifyingBackupWriter {
    private final Disk disk;
    private final Clock clock;
    private final Optional<BackupKey> key;

    /** Opens the content for one attempt. */
    public interface ContentSource {
        BackupContent prepare() throws IOException;
    }

    /**
     * Creates the procedure.
     *
     * @param key the archive's encryption key, if any
     */
    public VerifyingBackupWriter(Disk disk, Clock clock, Optional<BackupKey> key) {
        this.disk = disk;
        this.clock = clock;
        this.key = key;
    }

    /**
     * Writes and verifies an archive.
     *
     * @param file a path that does not exist yet; the caller renames the file afterward
     * @param progress supplies a listener for each of the two passes, {@code archive} and {@code verify}
     * @throws BackupInvalidException if verification fails
     */
    public BackupResult run(ContentSource origin, Path file, Function<String, BackupProgressListener> progress)
            throws IOException {
        WrittenArchive written = write(origin, file, progress);
        VerifiedBackup verified = new BackupVerifier(disk, key).verify(file, progress.apply("verify"));
        if (verified.manifest().isEmpty()) {
            throw new BackupInvalidException(file, "the received data is not a RaftKV archive");
        }
        return new BackupResult(written, verified);
    }

    private WrittenArchive write(ContentSource origin, Path file, Function<String, BackupProgressListener> progress)
            throws IOException {
        BackupWriter writer = new BackupWriter(disk, clock, key);
        try {
            return writer.writeFile(origin.prepare(), file, progress.apply("archive"));
        } catch (WalGapException | NoSuchFileException | BackupTransferException e) {
            // A node may fail mid-transfer or delete the snapshot being read, so another node or snapshot may succeed.
            return writer.writeFile(prepareRetry(origin, e), file, progress.apply("archive"));
        }
    }

    /** Reports the first failure if no node is left for the retry, because that failure ended the backup. */
    private static BackupContent prepareRetry(ContentSource origin, IOException first) throws IOException {
        try {
            return origin.prepare();
        } catch (CtlException e) {
            first.addSuppressed(e);
            throw first;
        }
    }
}

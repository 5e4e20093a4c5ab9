package io.raftkv.ctl.service.repository.storage;

import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.InsufficientSpaceException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Holds local copies of a remote repository's archives, either staged for upload or downloaded for reading. The copies
 * are deleted by {@link #close}, or when the process exits.
 */
public final class LocalArchiveCache {
    private static final Path DEFAULT_PARENT = Path.of("/var/tmp");

    private final Path parent;
    private final Output output;
    private ScratchDirectory scratch;
    private InterruptHook exitHook;

    /** Creates a cache under {@code TMPDIR}, or {@code /var/tmp} by default. */
    public static LocalArchiveCache of(Map<String, String> environment, Output output) {
        String variable = environment.getOrDefault("TMPDIR", "");
        return new LocalArchiveCache(variable.isBlank() ? DEFAULT_PARENT : Path.of(variable), output);
    }

    /**
     * Creates a cache.
     *
     * @param parent a directory with space for the largest archive and all its ancestors
     */
    public LocalArchiveCache(Path parent, Output output) {
        this.parent = parent;
        this.output = output;
    }

    /** Uploads or downloads one archive. */
    public interface Transfer {
        void run(Path file, BackupProgressListener progress) throws IOException;
    }

    private synchronized Path directory() throws IOException {
        if (scratch == null) {
            scratch = ScratchDirectory.create(
                    parent,
                    leftover -> output.warnUnlessQuiet("removed the files of a command that was killed: " + leftover));
            exitHook = InterruptHook.run(this::close);
        }
        return scratch.path();
    }

    /** Returns the path to write a new archive to. */
    public Path staged(String archive) throws IOException {
        return directory().resolve(archive);
    }

    /** Uploads the file that was written to {@link #staged}. */
    public void upload(String archive, Transfer transfer) throws IOException {
        Path file = staged(archive);
        transferWithProgress("send " + archive, Files.size(file), file, transfer);
    }

    /**
     * Downloads an archive unless it is already cached.
     *
     * @throws InsufficientSpaceException if the archive would not fit, before the download starts
     */
    public Path fetch(String archive, long sizeBytes, Transfer transfer) throws IOException {
        Path file = staged(archive);
        if (Files.exists(file)) {
            return file;
        }
        long usable = new LocalDisk().usableBytes(parent);
        if (usable < sizeBytes) {
            throw new InsufficientSpaceException(parent, sizeBytes, usable);
        }
        Path partial = file.resolveSibling(archive + ".part");
        try {
            transferWithProgress("fetch " + archive, sizeBytes, partial, transfer);
            Files.move(partial, file);
        } finally {
            Files.deleteIfExists(partial);
        }
        return file;
    }

    private void transferWithProgress(String label, long totalBytes, Path file, Transfer transfer) throws IOException {
        try (ProgressBar progress = output.progress(label, totalBytes)) {
            transfer.run(file, (doneBytes, total) -> progress.advanceTo(doneBytes));
        }
    }

    /** Deletes the archive's local copy, whether or not it is complete. */
    public synchronized void release(String archive) throws IOException {
        if (scratch != null) {
            Files.deleteIfExists(staged(archive));
        }
    }

    /** Deletes all copies and their directory. The cache cannot be used afterward. */
    public synchronized void close() {
        if (exitHook != null) {
            exitHook.close();
            exitHook = null;
            try {
                scratch.close();
            } catch (IOException ignored) {
                // The next process removes these files, which it recognizes as unused by their lock.
            }
        }
    }
}

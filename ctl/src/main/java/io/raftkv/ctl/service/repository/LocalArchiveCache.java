package io.raftkv.ctl.service.repository;

import io.raftkv.backup.BackupProgress;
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
 * The archives of a remote place as files of this machine: made here before they are sent, and brought here to be read.
 * All are gone when the process ends.
 */
public final class LocalArchiveCache {
    private static final Path DEFAULT_PARENT = Path.of("/var/tmp");

    private final Path parent;
    private final Output output;
    private ScratchDirectory scratch;

    /** Below {@code TMPDIR}, or else {@code /var/tmp}. */
    public static LocalArchiveCache of(Map<String, String> environment, Output output) {
        String variable = environment.getOrDefault("TMPDIR", "");
        return new LocalArchiveCache(variable.isBlank() ? DEFAULT_PARENT : Path.of(variable), output);
    }

    /** @param parent has room for the largest archive and all that it continues */
    public LocalArchiveCache(Path parent, Output output) {
        this.parent = parent;
        this.output = output;
    }

    /** Moves the bytes of one archive between this machine and the place. */
    public interface Transfer {
        void run(Path file, BackupProgress progress) throws IOException;
    }

    private synchronized Path directory() throws IOException {
        if (scratch == null) {
            ScratchDirectory claimed = ScratchDirectory.create(
                    parent,
                    leftover -> output.warnUnlessQuiet("removed the files of a command that was killed: " + leftover));
            InterruptHook.run(() -> {
                try {
                    claimed.close();
                } catch (IOException ignored) {
                    // Which tells these files from those in use by their lock.
                }
            });
            scratch = claimed;
        }
        return scratch.path();
    }

    /** A file to write a new archive to. */
    public Path staged(String archive) throws IOException {
        return directory().resolve(archive);
    }

    /** Sends what was written to {@link #staged}. */
    public void upload(String archive, Transfer transfer) throws IOException {
        Path file = staged(archive);
        transferWithProgress("send " + archive, Files.size(file), file, transfer);
    }

    /**
     * Brings an archive here, unless it is here already.
     *
     * @throws InsufficientSpaceException before the first byte comes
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

    /** Its file is not needed any more, whole or not. */
    public void release(String archive) throws IOException {
        if (scratch != null) {
            Files.deleteIfExists(staged(archive));
        }
    }
}

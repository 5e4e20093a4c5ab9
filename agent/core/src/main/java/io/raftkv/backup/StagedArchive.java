package io.raftkv.backup;

import io.raftkv.disk.Disk;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.UserPath;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A temporary archive file that is renamed into place when complete. Each run uses its own file, so it publishes only
 * what it wrote. If two runs create the same archive, the later run continues and the earlier run fails.
 */
public final class StagedArchive implements Closeable {
    private static final String SUFFIX = ".partial";

    private final Disk disk;
    private final Path archive;
    private final Path file;

    private StagedArchive(Disk disk, Path archive, Path file) {
        this.disk = disk;
        this.archive = archive;
        this.file = file;
    }

    /** Chooses a temporary file and deletes those left by earlier runs, including runs of versions 1.0.0 and 1.1.0. */
    public static StagedArchive of(Disk disk, Path target) throws IOException {
        Path archive = resolve(target);
        String name = archive.getFileName().toString();
        Pattern leftoverPattern = Pattern.compile(
                "\\.{1,2}" + Pattern.quote(name) + "\\.(unverified|(unverified\\.)?[0-9a-f]{8}\\" + SUFFIX + ")");
        for (Path each : disk.list(archive.toAbsolutePath().getParent())) {
            if (leftoverPattern.matcher(each.getFileName().toString()).matches()) {
                Files.deleteIfExists(each);
            }
        }
        String runId = UUID.randomUUID().toString().substring(0, 8);
        Path file = archive.resolveSibling("." + name + "." + runId + SUFFIX);
        file.toFile().deleteOnExit();
        return new StagedArchive(disk, archive, file);
    }

    /** Follows symbolic links, and rejects a pipe or device, which a rename would replace. */
    public static Path resolve(Path target) throws IOException {
        return UserPath.requireReplaceable(target, "the archive is read back for verification");
    }

    /** Returns the temporary file to write to. */
    public Path file() {
        return file;
    }

    /** Renames the file to its final name, replacing any existing file and keeping its owner and mode. */
    public void publish() throws IOException {
        try {
            OutputFile.inheritOwnerAndMode(archive, file);
            disk.rename(file, archive);
        } catch (NoSuchFileException e) {
            throw new IOException(
                    archive + " is being written by another run, which started later; wait for that run, or choose"
                            + " another file",
                    e);
        }
        disk.syncDirectory(archive.toAbsolutePath().getParent());
    }

    /** Deletes the temporary file if it was not published. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
    }
}

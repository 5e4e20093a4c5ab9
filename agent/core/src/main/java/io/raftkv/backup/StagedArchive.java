package io.raftkv.backup;

import io.raftkv.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * An archive that does not have its name yet. Each run writes a file of its own, so that what gets the name is what that
 * run wrote. If two runs make the same archive, the later one continues and the earlier one fails.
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

    /** Removes what earlier runs left, those of versions 1.0.0 and 1.1.0 too. */
    public static StagedArchive of(Disk disk, Path archive) throws IOException {
        String name = archive.getFileName().toString();
        Pattern leftoverPattern = Pattern.compile(
                "\\.{1,2}" + Pattern.quote(name) + "\\.(unverified|(unverified\\.)?[0-9a-f]{8}\\" + SUFFIX + ")");
        for (Path each : disk.list(archive.toAbsolutePath().getParent())) {
            if (leftoverPattern.matcher(each.getFileName().toString()).matches()) {
                Files.deleteIfExists(each);
            }
        }
        String runId = UUID.randomUUID().toString().substring(0, 8);
        return new StagedArchive(disk, archive, archive.resolveSibling("." + name + "." + runId + SUFFIX));
    }

    /** To be written. */
    public Path file() {
        return file;
    }

    /** Gives it its name, in place of what has that now. */
    public void publish() throws IOException {
        try {
            disk.rename(file, archive);
        } catch (NoSuchFileException e) {
            throw new IOException(
                    archive + " is being written by another run, which started later; wait for that run, or choose"
                            + " another file",
                    e);
        }
        disk.syncDirectory(archive.toAbsolutePath().getParent());
    }

    /** Removes what did not get its name. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
    }
}

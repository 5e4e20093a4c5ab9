package io.raftkv.node.bootstrap;

import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves files that startup does not use to {@code set-aside/<time>/}. The agent never deletes them. */
final class Quarantine {
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

    private final Disk disk;
    private final DataDirectoryLayout directory;
    private final Path target;

    Quarantine(Disk disk, DataDirectoryLayout directory, Instant now) {
        this.disk = disk;
        this.directory = directory;
        this.target = directory.setAside().resolve(NAME.format(now));
    }

    /** Durably moves files or directories, preserving their paths relative to the data directory. */
    void move(List<Path> paths, String reason) throws IOException {
        for (Path path : paths) {
            Path to = unusedPath(target.resolve(directory.path().relativize(path)));
            disk.createDirectories(to.getParent());
            disk.rename(path, to);
            disk.syncDirectory(to.getParent());
            disk.syncDirectory(path.getParent());
            LOG.warn("set aside path={} to={} reason=\"{}\"", path, to, reason);
        }
    }

    /**
     * Durably copies small files that are about to be replaced.
     *
     * @return the directory that contains the copies
     */
    Path copy(List<Path> files) throws IOException {
        Path copyDir = unusedPath(target);
        for (Path file : files) {
            byte[] content = new AtomicFile(disk, file)
                    .read()
                    .orElseThrow(() -> new IOException(file + " disappeared while it was being copied"));
            Path to = copyDir.resolve(directory.path().relativize(file));
            disk.createDirectories(to.getParent());
            new AtomicFile(disk, to).write(content);
        }
        return copyDir;
    }

    private Path unusedPath(Path preferred) throws IOException {
        Path name = preferred;
        for (int number = 2; disk.exists(name); number++) {
            name = preferred.resolveSibling(preferred.getFileName() + "." + number);
        }
        return name;
    }
}

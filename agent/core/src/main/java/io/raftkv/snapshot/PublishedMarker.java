package io.raftkv.snapshot;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.Set;

/**
 * The content and modification time of the {@code published} file.
 *
 * @param lines one line per known snapshot
 * @param damage the reason why the file cannot be trusted, in which case no snapshot counts as known
 */
record PublishedMarker(Disk disk, FileTime time, Set<String> lines, Optional<String> damage) {
    boolean isImported(PublishedSnapshot snapshot) throws IOException {
        return !lines.contains(line(snapshot).strip()) || isModifiedAfterMarker(snapshot.directory());
    }

    boolean isModifiedAfterMarker(Path directory) throws IOException {
        Path manifest = directory.resolve(SnapshotManifest.FILE_NAME);
        return disk.lastModified(directory).compareTo(time) > 0
                || (disk.exists(manifest) && disk.lastModified(manifest).compareTo(time) > 0);
    }

    static String line(PublishedSnapshot snapshot) {
        return snapshot.directory().getFileName() + " " + snapshot.manifestSha256() + "\n";
    }
}

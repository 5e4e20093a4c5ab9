package io.raftkv.datadir;

import io.raftkv.api.Json;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The highest revision of the data that a restore has replaced. The next epoch of the directory that has this file starts
 * above that revision. The file has no further effect, so it is never deleted.
 */
public record RevisionFloor(long revision) {
    public static final String FILE_NAME = "revision-floor.json";
    public static final RevisionFloor NONE = new RevisionFloor(0);

    /** The maximum number of epochs that one log entry opens, enough for a floor that is a week ahead of the clock. */
    public static final int STEPS_MAX = 300;

    public static RevisionFloor read(Disk disk, Path dataDirectory) throws IOException {
        return parse(new AtomicFile(disk, dataDirectory.resolve(FILE_NAME)).readWithoutSync());
    }

    /** Ignores a corrupt file, which must not prevent a restore, and a revision that no epoch can exceed. */
    public static RevisionFloor parse(Optional<byte[]> file) {
        try {
            long revision = Json.mapper()
                    .readTree(file.orElse(new byte[0]))
                    .path("revision")
                    .asLong();
            return revision < 1L << 53 ? new RevisionFloor(revision) : NONE;
        } catch (IOException corrupt) {
            return NONE;
        }
    }
}

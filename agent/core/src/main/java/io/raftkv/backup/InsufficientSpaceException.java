package io.raftkv.backup;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Signals that a file system has too little free space. Thrown before anything is written. */
public final class InsufficientSpaceException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Space for headers, padding, gzip and manifests, in addition to the content. */
    private static final long OVERHEAD_BYTES = 1L << 20;

    public InsufficientSpaceException(Path directory, long neededBytes, long usableBytes) {
        super(directory + " has " + usableBytes + " bytes free, but " + neededBytes
                + " are needed; free some space or choose another directory");
    }

    /** Checks that the directory has enough space for an archive or its extracted contents. */
    static void requireSpace(Disk disk, Path directory, long contentBytes) throws IOException {
        long needed = contentBytes + OVERHEAD_BYTES;
        long usable = disk.usableBytes(directory);
        if (usable < needed) {
            throw new InsufficientSpaceException(directory, needed, usable);
        }
    }
}

package io.raftkv.backup;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Refused before anything was written: the file system has too little room. */
public final class InsufficientSpaceException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Space for headers, padding, gzip and manifests, in addition to the content. */
    private static final long OVERHEAD_BYTES = 1L << 20;

    public InsufficientSpaceException(Path directory, long neededBytes, long usableBytes) {
        super(directory + " has " + usableBytes + " bytes free, but " + neededBytes
                + " are needed; free some space or choose another directory");
    }

    /** Before an archive, or what it holds, is written into this directory. */
    static void requireSpace(Disk disk, Path directory, long contentBytes) throws IOException {
        long needed = contentBytes + OVERHEAD_BYTES;
        long usable = disk.usableBytes(directory);
        if (usable < needed) {
            throw new InsufficientSpaceException(directory, needed, usable);
        }
    }
}

package io.raftkv.disk;

import java.nio.file.FileSystemException;

/** A file or stream exceeds the size limit for reading it into memory. */
public final class FileTooLargeException extends FileSystemException {
    private static final long serialVersionUID = 1L;

    FileTooLargeException(String name, int bytesMax) {
        super(name, null, "it is larger than the limit of " + size(bytesMax));
    }

    private static String size(int bytes) {
        return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : bytes + " bytes";
    }
}

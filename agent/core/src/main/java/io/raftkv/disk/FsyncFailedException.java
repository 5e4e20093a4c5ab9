package io.raftkv.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A force failed. From now on, nobody knows which parts of the file are on disk: the kernel may treat data that it
 * could not write as written, so a second force would succeed and prove nothing. The caller must stop, and must not
 * try again.
 */
public final class FsyncFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param path the file or directory that was forced */
    public FsyncFailedException(Path path, IOException cause) {
        super("could not fsync " + path + ": " + cause.getMessage(), cause);
    }

    /** Whether a failure was caused by a failed force. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof FsyncFailedException) {
                return true;
            }
        }
        return false;
    }
}

package io.raftkv.disk;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Signals a failed fsync, after which the file's on-disk state is unknown. The kernel may mark unwritten data as clean,
 * so a second fsync could succeed without persisting it. The caller must stop and must not retry.
 */
public final class FsyncFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param path the file or directory that could not be synced
     */
    public FsyncFailedException(Path path, IOException cause) {
        super("could not fsync " + path + ": " + cause.getMessage(), cause);
    }

    /** Returns whether a failure's cause chain contains a failed fsync. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof FsyncFailedException) {
                return true;
            }
        }
        return false;
    }
}

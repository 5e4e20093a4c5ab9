package io.raftkv.ctl.service.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the local directories that a backup command is about to write to. */
public final class WritableDirectoryCheck {
    private WritableDirectoryCheck() {}

    /**
     * Checks that the directory is writable.
     *
     * @throws CtlException with {@link ExitCode#NOT_WRITABLE} if it is not
     */
    public static void requireWritable(Path directory) {
        if (!Files.isWritable(directory)) {
            throw new CtlException(
                    ExitCode.NOT_WRITABLE,
                    directory + " is not writable for user " + System.getProperty("user.name"),
                    "check its owner and mode, and whether it is mounted read-only");
        }
    }
}

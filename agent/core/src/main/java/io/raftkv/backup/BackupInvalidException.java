package io.raftkv.backup;

import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;
import java.io.IOException;
import java.nio.file.Path;

/** An archive that must not be restored, because something in it is missing, extra, damaged or hostile. */
public sealed class BackupInvalidException extends IOException permits BackupUnreadableException {
    private static final long serialVersionUID = 1L;

    private final transient Path archive;
    private final String reason;

    public BackupInvalidException(Path archive, String reason) {
        super("backup " + archive + ": " + reason);
        this.archive = archive;
        this.reason = reason;
    }

    /** The archive, under the name that was given to its reader. */
    public Path archive() {
        return archive;
    }

    /** What is wrong, without the path. */
    public String reason() {
        return reason;
    }

    /** The disk, or the network in between, did not return an archive. It may work the next time. */
    public static final class BackupUnreadableException extends BackupInvalidException {
        private static final long serialVersionUID = 1L;

        BackupUnreadableException(Path archive, long afterByte, IOException cause) {
            super(archive, "it cannot be read beyond byte " + afterByte + ": " + cause.getMessage());
            initCause(cause);
        }
    }
}

package io.raftkv.backup;

import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;
import java.io.IOException;
import java.nio.file.Path;

/** Signals that an archive must not be restored because it has missing, unexpected, corrupt or malicious content. */
public sealed class BackupInvalidException extends IOException
        permits BackupUnreadableException, SplicedChainException {
    private static final long serialVersionUID = 1L;

    private final transient Path archive;
    private final String reason;

    public BackupInvalidException(Path archive, String reason) {
        super("backup " + archive + ": " + reason);
        this.archive = archive;
        this.reason = reason;
    }

    /** Returns the archive's path as it was passed to the reader. */
    public Path archive() {
        return archive;
    }

    /** Returns the message without the path. */
    public String reason() {
        return reason;
    }

    /** Signals that a disk or network error prevented an archive from being read. A retry may succeed. */
    public static final class BackupUnreadableException extends BackupInvalidException {
        private static final long serialVersionUID = 1L;

        /** A missing file proves no corruption, because it may be a temporary copy or may return. */
        public BackupUnreadableException(Path archive, String reason) {
            super(archive, reason);
        }

        BackupUnreadableException(Path archive, long afterByte, IOException cause) {
            super(archive, "it cannot be read beyond byte " + afterByte + ": " + cause.getMessage());
            initCause(cause);
        }
    }
}

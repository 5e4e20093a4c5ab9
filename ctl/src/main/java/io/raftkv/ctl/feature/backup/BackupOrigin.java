package io.raftkv.ctl.feature.backup;

import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupStart.Continuation;
import java.io.IOException;

/** Where a backup's bytes come from. */
interface BackupOrigin {
    /**
     * Makes a point to back up: a fresh snapshot, and the log after it. Asked again, after a failure, it makes another
     * one.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the node refuses, or its files are out of reach
     */
    BackupContent prepare() throws IOException;

    /**
     * The log after the end of another backup.
     *
     * @throws ContinuationRefusedException if that log is not there any more, or is that of another history
     */
    BackupContent prepareIncremental(Continuation parent) throws IOException;

    /** A node cannot continue a backup; one that stands alone is possible all the same. */
    public final class ContinuationRefusedException extends IOException {
        private static final long serialVersionUID = 1L;

        /** @param message why, in words that can follow "a full backup instead: " */
        ContinuationRefusedException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}

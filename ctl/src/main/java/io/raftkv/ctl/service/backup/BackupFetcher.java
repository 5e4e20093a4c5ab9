package io.raftkv.ctl.service.backup;

import io.raftkv.backup.BackupContent;
import io.raftkv.backup.BackupStart.Continuation;
import java.io.IOException;

/** Supplies the content of a backup from a running or stopped node. */
public interface BackupFetcher {
    /**
     * Prepares a full backup: a fresh snapshot and the log after it. A retry after a failure prepares a new one.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the node rejects the request or its files are inaccessible
     */
    BackupContent prepare() throws IOException;

    /**
     * Prepares an incremental backup of the log after the parent's last entry.
     *
     * @throws ContinuationRefusedException if that log is no longer available or belongs to a different history
     */
    BackupContent prepareIncremental(Continuation parent) throws IOException;
}

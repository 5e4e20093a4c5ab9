package io.raftkv.node;

import io.raftkv.backup.BackupStart;
import io.raftkv.command.LogPosition;
import io.raftkv.util.Check;
import java.util.UUID;

/**
 * Identifies the parent of an incremental backup and the position at which it ends.
 *
 * @param name the parent's name, for display and catalogs
 * @param epoch the epoch of the parent's last entry
 */
public record ParentBackup(String name, UUID clusterId, long epoch, LogPosition last) {
    public ParentBackup {
        Check.argument(BackupStart.Continuation.isValidName(name), "'%s' is not the name of a backup", name);
    }
}

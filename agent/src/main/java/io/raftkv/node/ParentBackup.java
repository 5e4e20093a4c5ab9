package io.raftkv.node;

import io.raftkv.backup.BackupStart;
import io.raftkv.command.LogPosition;
import io.raftkv.util.Check;
import java.util.UUID;

/**
 * The end of a backup that an incremental backup continues.
 *
 * @param name of that backup, for people and catalogues
 * @param epoch of its last entry
 */
public record ParentBackup(String name, UUID clusterId, long epoch, LogPosition last) {
    public ParentBackup {
        Check.argument(BackupStart.Continuation.isValidName(name), "'%s' is not the name of a backup", name);
    }
}

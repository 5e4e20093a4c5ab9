package io.raftkv.ctl.feature.backup.create;

import io.raftkv.ctl.service.repository.catalog.BackupChain;

/** Receives the events of continuous backup, on the thread that runs its steps. */
interface FollowListener {
    /** Called before a full backup. */
    void startingChain(String reason);

    /** Called after a full backup that does not continue the previous chain. */
    void leftGap(String cause);

    /** Called after the chain's last archive was verified and published. */
    void stored(BackupChain chain);

    void pruned();

    /** Reports the failure of a task that uploads do not depend on. */
    void taskFailed(String task, Exception failure);
}

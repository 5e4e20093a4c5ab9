package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;

/** Reports the errors that continuous backups have recorded in the cluster. */
final class BackupFailureCheck {
    private BackupFailureCheck() {}

    /** Returns no findings if the positions cannot be read, because other checks report the cause. */
    static List<DoctorFinding> of(AgentClient client) {
        try {
            return new BackupPositionClient(client)
                    .read().stream()
                            .flatMap(response -> response.positions().stream())
                            .map(BackupPositionStatus::position)
                            .filter(position -> position.lastError() != null)
                            .map(BackupFailureCheck::finding)
                            .toList();
        } catch (CtlException unavailable) {
            return List.of();
        }
    }

    private static DoctorFinding finding(BackupPosition position) {
        return DoctorFinding.warning(
                "BACKUP_FAILING",
                null,
                "the last upload to " + position.name() + " failed: " + position.lastError(),
                "new changes are not backed up until the cause is fixed",
                "journalctl -u 'raftkv-follow-*' -n 20   # on the machine that runs the backup",
                "BackupLagging");
    }
}

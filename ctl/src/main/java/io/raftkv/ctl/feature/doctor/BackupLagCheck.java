package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import java.util.List;

/** Finds continuous backups that have stalled, from the positions that they record in the cluster. */
final class BackupLagCheck {
    private BackupLagCheck() {}

    /** Returns no findings if the positions cannot be read, because other checks report the cause. */
    static List<DoctorFinding> of(AgentClient client) {
        try {
            return new BackupPositionClient(client)
                    .read().stream()
                            .flatMap(response -> response.positions().stream())
                            .filter(BackupPositionStatus::behind)
                            .map(BackupLagCheck::finding)
                            .toList();
        } catch (CtlException unavailable) {
            return List.of();
        }
    }

    static DoctorFinding finding(BackupPositionStatus status) {
        BackupPosition position = status.position();
        return DoctorFinding.warning(
                "BACKUP_LAGGING",
                null,
                "continuous backup to " + position.name() + " is "
                        + HumanDuration.format(Duration.ofMillis(status.lagMs())) + " behind; its interval is "
                        + HumanDuration.format(Duration.ofMillis(position.intervalMs())),
                "losing all nodes would lose these changes"
                        + (status.retained()
                                ? ""
                                : "; their log is no longer kept, so the recovery window may get a gap"),
                "systemctl status 'raftkv-follow-*'   # on the machine that runs the backup",
                "BackupLagging");
    }
}

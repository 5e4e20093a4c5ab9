package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds continuous backups that fail or have stalled, from the positions that they record in the cluster. */
final class ContinuousBackupCheck {

    private ContinuousBackupCheck() {}

    /** Returns no findings if the positions cannot be read, because other checks report the cause. */
    static List<DoctorFinding> of(AgentClient client) {
        try {
            return new BackupPositionClient(client)
                    .read().positions().stream()
                            .flatMap(status -> of(status).stream())
                            .toList();
        } catch (CtlException unavailable) {
            return List.of();
        }
    }

    static List<DoctorFinding> of(BackupPositionStatus status) {
        List<DoctorFinding> findings = new ArrayList<>();
        if (status.position().lastError() != null) {
            findings.add(failing(status));
        }
        if (status.behind()) {
            findings.add(lagging(status));
        }
        return findings.stream()
                .map(finding -> finding.about(status.position().name()))
                .toList();
    }

    private static DoctorFinding failing(BackupPositionStatus status) {
        return DoctorFinding.warning(
                FindingCode.BACKUP_FAILING,
                null,
                "the last upload to " + status.position().name() + " failed: "
                        + status.position().lastError(),
                status.behind()
                        ? lagging(status).evidence() + "; " + lagging(status).meaning()
                        : "new changes are not backed up until the cause is fixed",
                INSPECT.run("journalctl -u 'raftkv-follow-*' -n 20").comment("on the machine that runs the backup"));
    }

    private static DoctorFinding lagging(BackupPositionStatus status) {
        BackupPosition position = status.position();
        return DoctorFinding.warning(
                FindingCode.BACKUP_LAGGING,
                null,
                "continuous backup to " + position.name() + " is "
                        + HumanDuration.format(Duration.ofMillis(status.lagMs())) + " behind; its interval is "
                        + HumanDuration.format(Duration.ofMillis(position.intervalMs())),
                "losing all nodes would lose these changes"
                        + (status.retained()
                                ? ""
                                : "; their log is no longer kept, so the recovery window may get a gap"),
                INSPECT.run("systemctl status 'raftkv-follow-*'").comment("on the machine that runs the backup"));
    }
}

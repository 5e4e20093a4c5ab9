package io.raftkv.ctl.backup;

import io.raftkv.ctl.backup.BackupSchedule.Purpose;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.context.ContextFile.NamedRepository;
import io.raftkv.ctl.repository.FileOwner;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;

/** What the schedules of this machine do with a repository, as far as this user may read them. */
public record ScheduledRuns(boolean backups, boolean drills) {
    public static ScheduledRuns of(Invocation invocation, NamedRepository repository) {
        FileOwner owner = RepositoryOption.owner(invocation, repository);
        Set<Purpose> purposes = EnumSet.noneOf(Purpose.class);
        for (InstalledSchedules installed : InstalledSchedules.ofThisMachine(invocation.environment())) {
            try {
                installed.of(owner).forEach(schedule -> purposes.add(schedule.purpose()));
            } catch (IOException onlyForRoot) {
                continue; // many machines keep others out of /etc/cron.d
            }
        }
        return new ScheduledRuns(purposes.contains(Purpose.BACKUP), purposes.contains(Purpose.DRILL));
    }
}

package io.raftkv.ctl.service.schedule;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.service.repository.RepositoryIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Indicates whether this machine schedules backups and drills for a repository, based on the schedules that the current
 * user can read.
 */
public record ScheduledRuns(boolean backups, boolean drills) {
    public static ScheduledRuns of(Map<String, String> environment, RepositoryIdentity owner) {
        Set<ScheduledJobKind> purposes = EnumSet.noneOf(ScheduledJobKind.class);
        for (InstalledSchedules installed : InstalledSchedules.ofThisMachine(environment)) {
            try {
                installed.of(owner).forEach(schedule -> purposes.add(schedule.purpose()));
            } catch (IOException unreadable) {
                continue; // on many machines, only root can read /etc/cron.d
            }
        }
        return new ScheduledRuns(purposes.contains(ScheduledJobKind.BACKUP), purposes.contains(ScheduledJobKind.DRILL));
    }

    /**
     * Returns the repositories to which this machine's schedules copy a repository's backups. Unreadable schedules are
     * skipped.
     */
    public static List<NamedRepository> copyTargets(Map<String, String> environment, RepositoryIdentity owner) {
        List<NamedRepository> copies = new ArrayList<>();
        for (InstalledSchedules installed : InstalledSchedules.ofThisMachine(environment)) {
            try {
                for (RepositoryIdentity copy : installed.copyTargetsOf(owner)) {
                    copies.add(new NamedRepository(copy.name(), copy.address(), Optional.empty()));
                }
            } catch (IOException unreadable) {
                continue; // on many machines, only root can read /etc/cron.d
            }
        }
        return copies.stream().distinct().toList();
    }
}

package io.raftkv.ctl.service.schedule;

import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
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
public record ScheduleCoverage(boolean backups, boolean drills) {
    public static ScheduleCoverage of(Map<String, String> environment, RepositoryIdentity repository) {
        Set<ScheduledJobKind> jobKinds = EnumSet.noneOf(ScheduledJobKind.class);
        for (InstalledScheduleFinder installed : InstalledScheduleFinder.ofThisMachine(environment)) {
            try {
                installed.of(repository).forEach(schedule -> jobKinds.add(schedule.purpose()));
            } catch (IOException unreadable) {
                continue; // on many machines, only root can read /etc/cron.d
            }
        }
        return new ScheduleCoverage(
                jobKinds.contains(ScheduledJobKind.BACKUP) || jobKinds.contains(ScheduledJobKind.CONTINUOUS),
                jobKinds.contains(ScheduledJobKind.DRILL));
    }

    /**
     * Returns the repositories to which this machine's schedules copy a repository's backups. Unreadable schedules are
     * skipped.
     */
    public static List<NamedRepository> copyTargets(Map<String, String> environment, RepositoryIdentity repository) {
        List<NamedRepository> targets = new ArrayList<>();
        for (InstalledScheduleFinder installed : InstalledScheduleFinder.ofThisMachine(environment)) {
            try {
                for (RepositoryIdentity target : installed.copyTargetsOf(repository)) {
                    targets.add(new NamedRepository(target.name(), target.address(), Optional.empty()));
                }
            } catch (IOException unreadable) {
                continue; // on many machines, only root can read /etc/cron.d
            }
        }
        return targets.stream().distinct().toList();
    }
}

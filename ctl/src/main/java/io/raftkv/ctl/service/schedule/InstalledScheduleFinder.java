package io.raftkv.ctl.service.schedule;

import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the backup schedules installed in one directory. Two repositories may share a name, so each schedule's owner is
 * read from its files.
 *
 * @param cron true for crontabs, false for systemd units
 */
public record InstalledScheduleFinder(Path directory, boolean cron) {
    public static final Path SYSTEMD = Path.of("/etc/systemd/system");
    public static final Path CRON = Path.of("/etc/cron.d");

    /** The variable that overrides systemd's unit search path with a colon-separated list; see systemd.unit(5). */
    private static final String UNIT_PATH = "SYSTEMD_UNIT_PATH";

    /** The owner of the files with a given schedule name. */
    private enum Owner {
        NOBODY,
        THIS_REPOSITORY,
        ANOTHER
    }

    public static List<InstalledScheduleFinder> ofThisMachine(Map<String, String> environment) {
        String units = environment.getOrDefault(UNIT_PATH, "").split(":")[0];
        return List.of(
                new InstalledScheduleFinder(units.isBlank() ? SYSTEMD : Path.of(units), false),
                new InstalledScheduleFinder(CRON, true));
    }

    /** Returns the repositories that receive copies of this repository's backups. */
    List<RepositoryIdentity> copyTargetsOf(RepositoryIdentity repository) throws IOException {
        return jobTexts(repository, kind -> kind == ScheduledJobKind.BACKUP).stream()
                .flatMap(text -> BackupSchedule.parseCopyTarget(text).stream())
                .toList();
    }

    /** Returns the directories to which the repository's schedules write metrics. */
    public Set<Path> metricsDirectoriesOf(RepositoryIdentity repository) throws IOException {
        return jobTexts(repository, kind -> true).stream()
                .flatMap(text -> BackupSchedule.parseMetricsDirectory(text).stream())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the cluster that the repository's schedules back up. */
    public Optional<String> clusterOf(RepositoryIdentity repository) throws IOException {
        return clusterJobTexts(repository).stream()
                .flatMap(text -> BackupSchedule.parseCluster(text).stream())
                .findFirst();
    }

    /** Returns the contents of the repository's units or crontabs that contact the cluster. */
    public List<String> clusterJobTexts(RepositoryIdentity repository) throws IOException {
        return jobTexts(repository, kind -> kind != ScheduledJobKind.COPY);
    }

    /** Returns the contents of the readable units or crontabs of these kinds. */
    private List<String> jobTexts(RepositoryIdentity repository, Predicate<ScheduledJobKind> kinds) throws IOException {
        List<String> texts = new ArrayList<>();
        for (BackupSchedule schedule : of(repository)) {
            if (kinds.test(schedule.purpose()) && Files.isReadable(jobFile(schedule))) {
                texts.add(ScheduleFileWriter.read(jobFile(schedule)));
            }
        }
        return texts;
    }

    private Path jobFile(BackupSchedule schedule) {
        return directory.resolve(cron ? schedule.crontab() : schedule.service());
    }

    /** Returns whether the repository's schedule makes the nodes retain their logs. */
    public boolean retainsLog(RepositoryIdentity repository) throws IOException {
        return clusterJobTexts(repository).stream()
                .anyMatch(text -> text.contains(" --incremental ") || text.contains(" backup follow "));
    }

    /** Returns the names of the schedule's files in this directory. */
    public List<String> files(BackupSchedule schedule) {
        return cron ? List.of(schedule.crontab()) : List.copyOf(schedule.units().keySet());
    }

    /** Returns the repository's installed schedules, regardless of the name they were installed under. */
    public List<BackupSchedule> of(RepositoryIdentity repository) throws IOException {
        List<String> defaultNames = List.of(repository.name(), repository.uniqueName());
        Set<String> names = new LinkedHashSet<>(defaultNames);
        names.addAll(names());
        Set<List<String>> seen = new LinkedHashSet<>();
        List<BackupSchedule> own = new ArrayList<>();
        for (String name : names) {
            Owner owner = owner(repository, name);
            // A partial schedule left by an interrupted removal may not identify its owner.
            if (owner == Owner.THIS_REPOSITORY || owner == Owner.NOBODY && defaultNames.contains(name)) {
                named(repository, name).stream()
                        .filter(this::isInstalled)
                        .filter(schedule -> seen.add(files(schedule)))
                        .forEach(own::add);
            }
        }
        return own;
    }

    /** Returns the name of the repository's installed schedule, or else a name that no other repository uses. */
    public String nameFor(RepositoryIdentity repository) throws IOException {
        List<BackupSchedule> own = of(repository);
        if (!own.isEmpty()) {
            return own.get(0).name();
        }
        return owner(repository, repository.name()) == Owner.ANOTHER ? repository.uniqueName() : repository.name();
    }

    /** Returns another repository whose schedule already uses this repository's short name. */
    public Optional<RepositoryIdentity> conflictingOwner(RepositoryIdentity repository) throws IOException {
        for (BackupSchedule schedule : named(repository, repository.name())) {
            Path file = jobFile(schedule);
            Optional<RepositoryIdentity> owner = Files.exists(file)
                    ? BackupSchedule.parseOwner(ScheduleFileWriter.read(file), repository.name())
                    : Optional.empty();
            if (owner.isPresent() && !owner.get().isSameAs(repository)) {
                return owner;
            }
        }
        return Optional.empty();
    }

    /** Returns all candidate schedule names, including some from files that only resemble schedules. */
    private List<String> names() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        String suffix = cron ? "" : ".service";
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (String file :
                    files.map(each -> each.getFileName().toString()).sorted().toList()) {
                for (ScheduledJobKind scheduledJobKind : ScheduledJobKind.values()) {
                    scheduledJobKind.nameIn(file, suffix).ifPresent(names::add);
                }
            }
        }
        return names;
    }

    private static List<BackupSchedule> named(RepositoryIdentity repository, String name) {
        return Arrays.stream(ScheduledJobKind.values())
                .map(scheduledJobKind -> new BackupSchedule(
                        scheduledJobKind, repository, Optional.empty(), name, "-", "root", List.of()))
                .toList();
    }

    private boolean isInstalled(BackupSchedule schedule) {
        return files(schedule).stream().map(directory::resolve).anyMatch(Files::exists);
    }

    private Owner owner(RepositoryIdentity repository, String name) throws IOException {
        Owner result = Owner.NOBODY;
        for (BackupSchedule schedule : named(repository, name)) {
            for (String each : files(schedule)) {
                Path file = directory.resolve(each);
                if (!Files.exists(file)) {
                    continue;
                }
                Optional<RepositoryIdentity> owner = BackupSchedule.parseOwner(ScheduleFileWriter.read(file), name);
                boolean isJobFile = cron || each.equals(schedule.service());
                // "x-failed.service" is either the failure handler for "x" or the backup job for "x-failed".
                if (owner.isEmpty() ? isJobFile : !owner.get().isSameAs(repository)) {
                    return Owner.ANOTHER;
                }
                result = owner.isEmpty() ? result : Owner.THIS_REPOSITORY;
            }
        }
        return result;
    }
}

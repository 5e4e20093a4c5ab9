package io.raftkv.ctl.feature.backup.manage;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLockFile;
import io.raftkv.ctl.service.repository.RepositoryLockHolder;
import io.raftkv.ctl.service.repository.RepositoryLockTiming;
import io.raftkv.ctl.service.repository.catalog.Catalog;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.RecoveryWindow;
import io.raftkv.ctl.service.repository.monitoring.LastBackupRun;
import io.raftkv.ctl.service.repository.monitoring.LastClusterDrills;
import io.raftkv.ctl.service.repository.monitoring.RecordedDrill;
import io.raftkv.ctl.service.schedule.ScheduleCoverage;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl backup status}, which reports and checks the age of the latest backups and drills. */
@Command(
        name = "status",
        description = {
            "Show which moments can be restored, and the age of the last backup and drill.",
            "The recovery window relies on each archive's size and last verification. To find corruption"
                    + " since then, run 'raftkvctl repo check --read-data' first.",
            "With --max-lag, the command exits with code 10 if a change that is older than that is not backed up.",
            "The output includes the result of the last run and the processes that are using the repository.",
            "Exits with code 10 if the newest backup cannot be restored, for example because its parent"
                    + " backup is missing.",
            "Use --max-age for monitoring: the command exits with code 10 if the last verified backup is too old or"
                    + " does not exist. If the context has a cluster ID, only that cluster is checked. Otherwise,"
                    + " every cluster in the repository is checked.",
            "If a schedule on this machine copies the backups into a second repository, that repository"
                    + " is shown and checked too.",
            "A drill is a test restore. With --max-drill-age, the most recent drill must have succeeded within that"
                    + " time. Otherwise, the command exits with code 10."
        },
        footer = {
            "raftkvctl backup status --repo main",
            "raftkvctl backup status --repo main --max-lag 2m",
            "raftkvctl backup status --repo main --max-age 26h --max-drill-age 35d"
        })
public final class BackupStatusCommand extends CtlCommand {
    /** A lock's holder is not reported as running after it has missed two heartbeats. */
    private static final Duration SILENCE_MAX =
            RepositoryLockTiming.DEFAULT.heartbeat().multipliedBy(3);

    @Option(
            names = "--max-age",
            paramLabel = "TIME",
            description = "Maximum age of the last verified backup, e.g. 26h.")
    private String maxAge;

    @Option(
            names = "--max-drill-age",
            paramLabel = "TIME",
            description = "Maximum age of the last successful drill, e.g. 35d.")
    private String maxDrillAge;

    @Option(
            names = "--max-lag",
            paramLabel = "TIME",
            description = "Maximum age of the oldest change that is not backed up, e.g. 2m.")
    private String maxLag;

    @Mixin
    private RepositoryOption repository;

    /**
     * The time and age of a backup or drill.
     *
     * @param ageSeconds negative if the timestamp is in the future, in which case the real age is unknown
     */
    private record BackupAge(String id, long atMillis, long ageSeconds) {
        boolean isWithin(Duration limit) {
            return ageSeconds >= 0 && ageSeconds <= limit.toSeconds();
        }
    }

    /** A failed drill with no successful drill after it. */
    private record FailedDrill(String id, long atMillis, long ageSeconds, String problem) {}

    /**
     * A cluster without a recent verified backup.
     *
     * @param lastVerified the newest verified backup, or {@code null} if there is none
     */
    private record StaleCluster(String clusterId, BackupAge lastVerified) {}

    /**
     * The status of a repository that receives a copy of each backup.
     *
     * @param lastVerified the newest verified backup, or {@code null} if there is none or it is unknown
     * @param problem why the repository could not be read, or {@code null} if it was read
     */
    private record CopyTargetStatus(String repository, BackupAge lastVerified, String problem, boolean fresh) {
        Cell words() {
            String description = repository + ", "
                    + (problem == null ? BackupStatusCommand.describe(lastVerified) : "unknown: " + problem);
            return fresh
                    ? Cell.of(description)
                    : Cell.of(description + (problem == null ? "  TOO OLD" : ""), TextStyle.BAD);
        }
    }

    /**
     * A process that is using the repository.
     *
     * @param pid {@code null} while the lock file is still being written
     * @param lastSeenMillis the time of the last heartbeat, by the storage's clock
     */
    private record Running(
            String operation, String user, String host, Long pid, long sinceMillis, long lastSeenMillis) {
        static Running of(RepositoryLockFile lock) {
            RepositoryLockHolder holder = lock.holder();
            Long pid = holder.process() == null ? null : holder.process().pid();
            return new Running(
                    holder.operation(),
                    holder.user(),
                    holder.host(),
                    pid,
                    holder.sinceMillis(),
                    lock.lastSeen().toEpochMilli());
        }
    }

    /**
     * The command's structured output.
     *
     * @param lost the reason why a cluster's newest backup cannot be restored, by backup ID
     * @param otherBranches the newest backup of each open branch that the status does not describe
     * @param branchUnknown whether the status describes a branch that may not be the current one
     */
    private record Status(
            String repository,
            BackupAge last,
            BackupAge lastVerified,
            List<StaleCluster> staleClusters,
            BackupAge lastDrill,
            FailedDrill failedDrill,
            LastBackupRun lastRun,
            List<Running> running,
            List<CopyTargetStatus> copies,
            Map<String, String> lost,
            boolean fresh,
            boolean drillFresh,
            RecoveryStatus recovery,
            boolean lagAcceptable,
            List<String> otherBranches,
            boolean branchUnknown) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Optional<Duration> limit = limit("--max-age", maxAge);
        Optional<Duration> drillLimit = limit("--max-drill-age", maxDrillAge);
        Optional<Duration> lagLimit = limit("--max-lag", maxLag);
        NamedRepository location = repository.location(invocation);
        Repository opened = RepositoryOption.open(invocation, location);
        Optional<String> pinned = invocation.pinnedCluster();
        List<CatalogEntry> available = opened.availableEntries();
        List<CatalogEntry> allVerified = Repository.verifiedAmong(available);
        Instant now = Instant.now();
        BranchStatus branches = BranchStatus.of(opened, pinned, LiveHistory.find(invocation));
        List<CatalogEntry> entries = branches.newestOfEachCluster(available);
        List<CatalogEntry> verifiedEntries = branches.newestOfEachCluster(allVerified);
        BackupAge last = newest(entries, now);
        BackupAge verified = newest(verifiedEntries, now);
        LastClusterDrills drills = opened.lastDrills().of(pinned);
        BackupAge drill = point(drills.good(), now);
        FailedDrill failed = failedSince(drill, drills.failed(), now);
        LastBackupRun run = opened.lastRun().orElse(null);
        List<RepositoryLockFile> locks = opened.holders();
        List<Running> running =
                locks.stream().filter(lock -> !lock.stale()).map(Running::of).toList();
        Catalog catalog = opened.catalog();
        List<String> clusters = catalog.entries().stream()
                .map(CatalogEntry::clusterId)
                .filter(cluster -> pinned.isEmpty() || pinned.get().equals(cluster))
                .distinct()
                .toList();
        List<StaleCluster> stale =
                limit.map(age -> stale(clusters, verifiedEntries, age, now)).orElse(List.of());
        boolean fresh = limit.isEmpty() || verified != null && stale.isEmpty();
        boolean drillFresh =
                drillLimit.isEmpty() || drill != null && failed == null && drill.isWithin(drillLimit.get());
        Map<String, String> lost = lost(opened, branches.newestOfEachCluster(catalog.entries()));
        List<CopyTargetStatus> copies = new ArrayList<>();
        for (NamedRepository copyTarget :
                ScheduleCoverage.copyTargets(invocation.environment(), RepositoryOption.owner(invocation, location))) {
            copies.add(copies(invocation, copyTarget, branches.live(), clusters, limit, now));
        }
        RecoveryStatus recovery = RecoveryStatus.of(
                invocation,
                opened.marker().id(),
                clusters.stream()
                        .map(cluster -> RecoveryWindow.of(cluster, branches.history(cluster), available))
                        .toList(),
                now);
        boolean lagAcceptable = lagLimit.map(recovery::hasLagWithin).orElse(true);
        CommandReport report = CommandReport.of(
                        "BackupStatus",
                        new Status(
                                opened.location(),
                                last,
                                verified,
                                stale,
                                drill,
                                failed,
                                run,
                                running,
                                copies,
                                lost,
                                fresh,
                                drillFresh,
                                recovery,
                                lagAcceptable,
                                branches.others().stream().map(CatalogEntry::id).toList(),
                                branches.isUnknown()))
                .line("last backup     ", describe(last))
                .line(
                        "last verified   ",
                        fresh
                                ? describe(verified)
                                : Cell.of(describe(verified) + tooOldSuffix(stale, verified), TextStyle.BAD))
                .line(
                        "last drill      ",
                        drillFresh || failed != null
                                ? describe(drill)
                                : Cell.of(describe(drill) + tooOldSuffix(List.of(), drill), TextStyle.BAD));
        recovery.addLinesTo(
                report,
                catalog.entries().stream().anyMatch(entry -> entry.parent() != null),
                lagAcceptable,
                Optional.ofNullable(last)
                        .map(BackupAge::ageSeconds)
                        .filter(age -> age >= 0)
                        .map(Duration::ofSeconds));
        catalog.entries().stream()
                .filter(CatalogEntry::undoesRestore)
                .forEach(entry -> report.line(
                        "final backup    ",
                        entry.id() + " holds the data that a restore replaced, until it is pruned"));
        branches.addLinesTo(report);
        lost.forEach((id, reason) -> report.line(
                "unrestorable    ",
                Cell.of(
                        id + ": " + reason
                                + ". Create a new backup: raftkvctl backup create. If continuous backup is running, restart it instead",
                        TextStyle.BAD)));
        copies.forEach(each -> report.line("copied to       ", each.words()));
        if (failed != null) {
            report.line(
                    "failed drill    ",
                    Cell.of(
                            describe(new BackupAge(failed.id(), failed.atMillis(), failed.ageSeconds())),
                            TextStyle.BAD),
                    ": " + failed.problem());
        }
        // A recorded success says nothing about continuous backup: the process has not exited, and a full repository
        // cannot record a later failure.
        if (run != null && (run.exitCode() != 0 || recovery.continuous() == null)) {
            report.line(
                    "last run        ",
                    CatalogEntryFormatter.age(run.endedMillis(), now) + " ago, exit " + run.exitCode()
                            + (run.problem() == null ? "" : ": " + run.problem()));
        }
        locks.forEach(lock -> addHolder(report, lock, now));
        invocation.print(report);
        boolean checksUnknownBranch = branches.isUnknown() && (limit.isPresent() || lagLimit.isPresent());
        return fresh
                        && lagAcceptable
                        && !checksUnknownBranch
                        && drillFresh
                        && lost.isEmpty()
                        && copies.stream().allMatch(CopyTargetStatus::fresh)
                ? ExitCode.OK
                : ExitCode.UNHEALTHY;
    }

    private static void addHolder(CommandReport report, RepositoryLockFile lock, Instant now) {
        RepositoryLockHolder holder = lock.holder();
        Duration silence = Duration.between(lock.lastSeen(), now);
        if (silence.compareTo(SILENCE_MAX) > 0) {
            report.line(
                    "no heartbeat    ",
                    Cell.of(
                            holder.operation() + " by " + holder.user() + " on " + holder.host() + ", last heard from "
                                    + HumanDuration.format(silence) + " ago",
                            TextStyle.WARNING));
        } else if (!lock.stale()) {
            report.line("running         ", holder.describe(now));
        }
    }

    /**
     * Returns each cluster's newest backup if it is unrestorable, with the reason. The next backup starts a new chain
     * automatically, but until then less can be restored than the catalog suggests.
     */
    private static Map<String, String> lost(Repository repository, List<CatalogEntry> newest) throws IOException {
        Map<String, String> flaws = repository.problems();
        Map<String, String> lost = new TreeMap<>();
        newest.stream().map(CatalogEntry::id).filter(flaws::containsKey).forEach(id -> lost.put(id, flaws.get(id)));
        return lost;
    }

    /**
     * Returns the copy target's status. Errors are captured in the result, because they do not affect the primary
     * repository.
     */
    private static CopyTargetStatus copies(
            Invocation invocation,
            NamedRepository copyTarget,
            Optional<HistoryPoint> live,
            List<String> clusters,
            Optional<Duration> limit,
            Instant now) {
        try {
            Repository copy = RepositoryOption.open(invocation, copyTarget);
            List<CatalogEntry> verifiedEntries =
                    BranchStatus.of(copy, Optional.empty(), live).newestOfEachCluster(copy.verifiedEntries()).stream()
                            .filter(entry -> clusters.contains(entry.clusterId()))
                            .toList();
            boolean fresh = limit.isEmpty()
                    || stale(clusters, verifiedEntries, limit.get(), now).isEmpty();
            return new CopyTargetStatus(copyTarget.name(), newest(verifiedEntries, now), null, fresh);
        } catch (IOException | CtlException e) {
            return new CopyTargetStatus(copyTarget.name(), null, ErrorMessages.of(e), limit.isEmpty());
        }
    }

    /** Returns the clusters without a recent verified backup. Each cluster in the repository is checked separately. */
    private static List<StaleCluster> stale(
            List<String> clusters, List<CatalogEntry> verifiedEntries, Duration limit, Instant now) {
        return clusters.stream()
                .map(cluster -> new StaleCluster(
                        cluster,
                        newest(
                                verifiedEntries.stream()
                                        .filter(entry -> entry.clusterId().equals(cluster))
                                        .toList(),
                                now)))
                .filter(cluster -> cluster.lastVerified() == null
                        || !cluster.lastVerified().isWithin(limit))
                .toList();
    }

    /**
     * Returns the "TOO OLD" suffix. It names a stale cluster only if that cluster's last verified backup is not the
     * newest overall.
     */
    private static String tooOldSuffix(List<StaleCluster> stale, BackupAge newest) {
        return (newest != null && newest.ageSeconds() < 0 ? "" : "  TOO OLD")
                + stale.stream()
                        .filter(each -> !Objects.equals(each.lastVerified(), newest))
                        .map(each -> "; cluster " + each.clusterId() + ": " + describe(each.lastVerified()))
                        .collect(Collectors.joining());
    }

    private static Optional<Duration> limit(String option, String given) {
        try {
            return Optional.ofNullable(given).map(HumanDuration::parse);
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(option + ": " + e.getMessage(), e);
        }
    }

    /** Returns the newest entry's age, measured from its creation rather than its verification. */
    private static BackupAge newest(List<CatalogEntry> entries, Instant now) {
        return CatalogEntry.newest(entries)
                .map(entry -> point(entry.id(), entry.createdMillis(), now))
                .orElse(null);
    }

    private static BackupAge point(RecordedDrill drill, Instant now) {
        return drill == null ? null : point(drill.backup(), drill.outcome().atMillis(), now);
    }

    private static FailedDrill failedSince(BackupAge good, RecordedDrill drill, Instant now) {
        if (drill == null || good != null && good.atMillis() >= drill.outcome().atMillis()) {
            return null;
        }
        BackupAge backupAge = point(drill, now);
        return new FailedDrill(
                backupAge.id(),
                backupAge.atMillis(),
                backupAge.ageSeconds(),
                drill.outcome().problem());
    }

    private static BackupAge point(String id, long millis, Instant now) {
        long age = Duration.between(Instant.ofEpochMilli(millis), now).toSeconds();
        return new BackupAge(id, millis, age < 0 && age >= -CatalogEntryFormatter.MAX_CLOCK_SKEW_SECONDS ? 0 : age);
    }

    private static String describe(BackupAge backupAge) {
        if (backupAge == null) {
            return "never";
        }
        return backupAge.ageSeconds() < 0
                ? "dated " + HumanDuration.format(Duration.ofSeconds(-backupAge.ageSeconds())) + " in the future  "
                        + backupAge.id() + "  (a clock is or was wrong, so the backup's age is unknown)"
                : HumanDuration.format(Duration.ofSeconds(backupAge.ageSeconds())) + " ago  " + backupAge.id();
    }
}

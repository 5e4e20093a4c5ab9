package io.raftkv.ctl.feature.report;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.monitoring.LastClusterDrills;
import io.raftkv.ctl.service.repository.monitoring.RecordedDrill;
import io.raftkv.ctl.service.schedule.ScheduleCoverage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Summarizes one cluster's backups in a repository and in the repositories that receive its copies. */
record BackupSummaryCollector(Invocation invocation, Optional<String> cluster, Duration maxAge) {

    /**
     * Reads the repositories.
     *
     * @throws CtlException if the option names an unknown repository
     */
    PartialResult<ClusterBackupSummary> collect(RepositoryOption option) {
        NamedRepository first;
        try {
            first = option.location(invocation);
        } catch (CtlException e) {
            if (option.isGiven() || e.exitCode() != ExitCode.USAGE) {
                throw e;
            }
            String reason = e.getMessage() + " (--repo)";
            return invocation.contextStore().repositories().isEmpty()
                    ? PartialResult.absent(reason)
                    : PartialResult.failure(reason);
        }
        if (cluster.isEmpty()) {
            return PartialResult.failure(
                    "no node reported the cluster ID, so this cluster's backups cannot be identified");
        }
        List<NamedRepository> all = new ArrayList<>(List.of(first));
        all.addAll(ScheduleCoverage.copyTargets(invocation.environment(), RepositoryOption.owner(invocation, first)));
        List<ClusterBackupSummary> summaries = new ArrayList<>();
        List<String> gaps = new ArrayList<>();
        for (NamedRepository each : all) {
            try {
                summaries.add(read(
                        each, option.isGiven() ? command(" --repo %s", repoArgument(first)) : "", !each.equals(first)));
            } catch (IOException | CtlException e) {
                gaps.add("repository " + each.name() + ": " + ReportCollector.describe(e));
            }
        }
        return new PartialResult<>(summaries, gaps, !gaps.isEmpty(), !summaries.isEmpty());
    }

    /** Returns the repository's {@code --repo} argument, without the settings in its address. */
    private String repoArgument(NamedRepository repository) {
        boolean named = invocation.contextStore().repositories().contains(repository);
        return named ? repository.name() : repository.address().key();
    }

    /**
     * Summarizes one repository. Failure reasons of runs and drills are omitted, because they may contain key names.
     */
    private ClusterBackupSummary read(NamedRepository location, String option, boolean copy) throws IOException {
        Repository repository = RepositoryOption.open(invocation, location);
        String id = cluster.orElseThrow();
        LastClusterDrills drills = repository.lastDrills().of(cluster);
        BranchTree tree = BranchTree.read(repository);
        Optional<HistoryPoint> live = LiveHistory.find(invocation);
        if (tree.isUndetermined(id, live)) {
            throw CtlException.refused("its history has forked, and the current branch is unknown");
        }
        BackupHistory history = tree.protecting(id, live);
        return new ClusterBackupSummary(
                location.name(),
                option,
                copy,
                repository.verifiedEntries().stream()
                        .filter(history::contains)
                        .map(entry -> new ReportedBackup(
                                Instant.ofEpochMilli(entry.createdMillis()), entry.sizeBytes(), entry.parent() == null))
                        .toList(),
                history.tip().map(CatalogEntry::id).filter(repository.problems()::containsKey),
                repository.lastRun().filter(run -> run.exitCode() != 0).isPresent(),
                time(drills.good()),
                time(drills.failed()),
                ScheduleCoverage.of(invocation.environment(), RepositoryOption.owner(invocation, location)),
                maxAge);
    }

    private static Optional<Instant> time(RecordedDrill drill) {
        return Optional.ofNullable(drill)
                .map(known -> Instant.ofEpochMilli(known.outcome().atMillis()));
    }
}

package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.feature.backup.manage.BackupResultFormatter;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.backup.WritableDirectoryCheck;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricKind;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricsFile;
import io.raftkv.ctl.service.repository.monitoring.LastBackupRun;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.schedule.InstalledScheduleFinder;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Writes a backup to a repository. The backup gets an ID and is added to the catalog after verification. */
final class RepositoryDestination implements BackupDestination {
    private final Repository repository;
    private final NamedRepository location;
    private final RepositoryIdentity owner;
    private final KeySource keySource;
    private final Optional<String> schedule;
    private final Output output;
    private Optional<BackupKey> key = Optional.empty();
    private Optional<CatalogEntry> createdEntry = Optional.empty();

    /**
     * Creates a destination for a repository.
     *
     * @param owner the owner of the metrics file
     * @param keySource read after the run has started, so that a bad key file counts as a failed run
     * @param schedule the schedule that started this run, if any
     */
    RepositoryDestination(
            Repository repository,
            NamedRepository location,
            RepositoryIdentity owner,
            KeySource keySource,
            Optional<String> schedule,
            Output output) {
        this.repository = repository;
        this.location = location;
        this.owner = owner;
        this.keySource = keySource;
        this.schedule = schedule;
        this.output = output;
    }

    @Override
    public String description() {
        return "repository " + repository.location();
    }

    @Override
    public boolean replacesExisting() {
        return false;
    }

    @Override
    public void requireReady() throws IOException {
        key = ChainWriter.requireKey(repository, location, keySource.read());
        repository.directory().ifPresent(WritableDirectoryCheck::requireWritable);
    }

    /** Records failures too, where possible, because monitoring checks the last run. */
    @Override
    public void recordOutcome(ExitCode code, Optional<String> problem) throws IOException {
        LastBackupRun run = new LastBackupRun(
                System.currentTimeMillis(),
                code.value(),
                createdEntry.map(CatalogEntry::id).orElse(null),
                problem.orElse(null));
        repository.record(run);
    }

    @Override
    public void writeMetrics(Path directory, String cluster, boolean incremental, ExitCode code, long elapsedMillis)
            throws IOException {
        BackupMetricKind requestedKind = incremental ? BackupMetricKind.INCREMENTAL : BackupMetricKind.FULL;
        BackupMetricsFile file = BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner);
        if (createdEntry.isPresent() && code == ExitCode.OK) {
            file.recordBackup(
                    requestedKind, repository.ofCluster(createdEntry.get().clusterId()), elapsedMillis);
        } else {
            file.recordFailure(requestedKind, code.value());
        }
    }

    @Override
    public void updateScheduleMetrics(Map<String, String> environment, String cluster) throws IOException {
        if (createdEntry.isEmpty()) {
            return;
        }
        for (InstalledScheduleFinder installed : InstalledScheduleFinder.ofThisMachine(environment)) {
            for (Path directory : installed.metricsDirectoriesOf(owner)) {
                BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner)
                        .recordManualBackup(
                                repository.ofCluster(createdEntry.get().clusterId()));
            }
        }
    }

    @Override
    public ParentBackupSelection parent(IncrementalRequest incrementalRequest) throws IOException {
        HistoryPoint live = incrementalRequest.live(incrementalRequest.readPositions(reportedByTheRun -> {}));
        return ParentBackupSelection.of(repository.availableEntries(), live)
                .within(incrementalRequest.limit(), Instant.now());
    }

    @Override
    public CommandReport create(
            BackupFetcher origin,
            Optional<IncrementalRequest> continuing,
            Supplier<String> node,
            StepProgressDisplay progress)
            throws IOException {

        try (RepositoryLock lock = repository.lockToAdd("backup create", schedule, output::warnUnlessQuiet)) {
            repository.renewMarker(output::warn);
            repository
                    .cleanUpAbandoned(lock)
                    .forEach(id -> output.warnUnlessQuiet(
                            id + " was left unfinished by a terminated process and has been removed"));
            ChainWriter writer = new ChainWriter(repository, lock, key, origin, Clock.systemUTC(), progress::step);
            CatalogEntry entry = continuing.isPresent()
                    ? new IncrementalBackupRun(writer, location.name(), continuing.get(), output).run()
                    : writer.start(Optional.empty()).end();
            createdEntry = Optional.of(entry);
            return BackupResultFormatter.cataloged(entry, node.get(), repository.displayLocation(entry));
        }
    }
}

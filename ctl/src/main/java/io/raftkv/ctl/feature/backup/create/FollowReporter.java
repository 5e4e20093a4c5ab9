package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.feature.backup.options.MetricsDirOption;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricKind;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricsFile;
import io.raftkv.ctl.service.repository.monitoring.LastBackupRun;
import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports continuous backup on the console, in the metrics file, in the cluster and as the repository's last run.
 * Outcomes are also passed to the {@link FollowRecovery}.
 */
final class FollowReporter implements FollowListener {
    private static final Duration REPEAT_INTERVAL = Duration.ofMinutes(10);

    private final Output output;
    private final Supplier<RepositoryStorage> storage;
    private final MetricsDirOption metrics;
    private final String cluster;
    private final RepositoryIdentity owner;
    private final Consumer<String> clusterErrors;
    private final FollowRecovery recovery;
    private ExitCode outcome = ExitCode.OK;
    private Deadline nextRepeat = Deadline.in(Duration.ZERO);
    private long stepStartNanos;
    private String newestId;

    FollowReporter(
            Output output,
            Supplier<RepositoryStorage> storage,
            MetricsDirOption metrics,
            String cluster,
            RepositoryIdentity owner,
            Consumer<String> clusterErrors,
            FollowRecovery recovery) {
        this.output = output;
        this.storage = storage;
        this.metrics = metrics;
        this.cluster = cluster;
        this.owner = owner;
        this.clusterErrors = clusterErrors;
        this.recovery = recovery;
    }

    void stepStarted() {
        stepStartNanos = System.nanoTime();
    }

    void stepSucceeded() {
        recovery.stepSucceeded();
        if (outcome != ExitCode.OK) {
            outcome = ExitCode.OK;
            output.warn("continuous backup has resumed");
            recordRun(ExitCode.OK, null);
        }
    }

    /** Reports a failure when it starts, and then only occasionally, because an outage fails every step. */
    void stepFailed(Exception failure) {
        recovery.failed(failure);
        clusterErrors.accept(ErrorMessages.of(failure));
        ExitCode code = CtlException.exitCodeOf(failure);
        if (code != outcome || nextRepeat.isExpired()) {
            nextRepeat = Deadline.in(REPEAT_INTERVAL);
            reportFailure("continuous backup", failure);
        }
        outcome = code;
    }

    @Override
    public void startingChain(String reason) {
        output.info("Creating a full backup: " + reason);
    }

    @Override
    public void leftGap(String cause) {
        output.warn("continuous backup started a new chain, and the recovery window may have a gap: " + cause);
    }

    @Override
    public void stored(BackupChain chain) {
        recovery.archiveStored();
        CatalogEntry entry = chain.end();
        newestId = entry.id();
        String kind = entry.parent() == null
                ? "full"
                : entry.mergeLevel() == MergePolicy.FIRST_LEVEL ? "incremental" : "merged";
        output.info(entry.id() + "  " + kind + ", " + HumanSize.format(entry.sizeBytes()) + ", up to index "
                + entry.last().index());
        // These entries may predate a drill, whose timestamp in the file must not go back.
        CatalogEntry full = chain.first().withDrill(null);
        List<CatalogEntry> entries = entry.parent() == null ? List.of(full) : List.of(full, entry);
        metrics.write(
                output,
                directory -> metricsFile(directory)
                        .recordBackup(
                                BackupMetricKind.INCREMENTAL,
                                entries,
                                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stepStartNanos)));
    }

    @Override
    public void pruned() {
        if (outcome == ExitCode.OK) {
            recordRun(ExitCode.OK, null);
        }
    }

    @Override
    public void taskFailed(String task, Exception failure) {
        recovery.failed(failure);
        reportFailure(task, failure);
    }

    private void reportFailure(String task, Exception failure) {
        ExitCode code = CtlException.exitCodeOf(failure);
        String problem = task + " failed: " + ErrorMessages.of(failure);
        Optional<String> remedy = failure instanceof CtlException known
                ? known.remedy()
                : failure instanceof RemoteStorageException remote ? remote.remedy() : Optional.empty();
        // Every request is safe to repeat, so an unknown outcome needs no action.
        boolean unknownOutcome =
                failure instanceof AgentException error && error.errorCode() == ErrorCode.OUTCOME_UNKNOWN;
        output.warn(problem
                + remedy.filter(text -> !unknownOutcome)
                        .map(text -> "; try: " + text)
                        .orElse(""));
        metrics.write(
                output, directory -> metricsFile(directory).recordFailure(BackupMetricKind.INCREMENTAL, code.value()));
        recordRun(code, problem);
    }

    private BackupMetricsFile metricsFile(Path directory) throws IOException {
        return BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner);
    }

    private void recordRun(ExitCode code, String problem) {
        try {
            Repository.open(storage.get())
                    .record(new LastBackupRun(System.currentTimeMillis(), code.value(), newestId, problem));
        } catch (IOException | UncheckedIOException | CtlException unavailable) {
            // The next upload reports that the repository is unavailable.
        }
    }
}

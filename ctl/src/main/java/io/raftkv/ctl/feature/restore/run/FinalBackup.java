package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.feature.restore.epoch.OfflineRecoveryRunner;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.OfflineBackupFetcher;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Backs up the data that a completed restore has set aside, so that another restore can undo it. That data no longer changes,
 * so the backup misses no write and adds no downtime. A restore that fails is rolled back instead, and has no final backup.
 */
record FinalBackup(Invocation invocation, RestoreParameters restore, Operation done) {
    static final Duration TIME_LIMIT = Duration.ofMinutes(5);

    private static final String NO_TARGET =
            "no reachable repository in the context file has backups of the replaced cluster";

    /** @param replaced the running cluster's state, if it has a leader */
    static String describe(
            Invocation invocation, RestoreParameters restore, Optional<HistoryPoint> replaced, String operation) {
        if (replaced.isEmpty()) {
            return "afterward, any readable data that was set aside gets a final backup, with which you can undo the restore";
        }
        return FinalBackupTarget.select(invocation, restore, replaced.get(), operation)
                .map(target -> "afterward, the current data gets a final backup in " + target.description()
                        + ", with which you can undo the restore")
                .orElse("NO FINAL BACKUP: " + NO_TARGET + "; to be able to undo the restore, create a backup first");
    }

    /**
     * Creates the backup unless it exists.
     *
     * @param timeLimit the maximum time without progress
     * @param gaps receives a failure if the plan promised the backup. Without a leader, the old data may have been corrupt, so a
     *     failure is only a warning
     */
    Optional<RestoreUndo> create(Duration timeLimit, Consumer<CtlException> gaps) {
        if (setAside().isEmpty()) {
            return Optional.empty();
        }
        BackupDeadline deadline = new BackupDeadline(timeLimit, System::nanoTime);
        FutureTask<Optional<RestoreUndo>> task = new FutureTask<>(() -> run(deadline));
        DaemonThreads.start("final-backup", task);
        try {
            return deadline.await(task);
        } catch (ExecutionException e) {
            fail("failed: " + ErrorMessages.of(e.getCause()), resume(), gaps);
        } catch (TimeoutException e) {
            fail(
                    "did not finish, because it made no progress for " + HumanDuration.format(timeLimit),
                    resume() + command(" --timeout %sh", 2 * timeLimit.toHours() + 1),
                    gaps);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            task.cancel(true);
        }
        return Optional.empty();
    }

    private void fail(String outcome, String retry, Consumer<CtlException> gaps) {
        String problem = "the restore is complete, but the final backup " + outcome;
        String remedy = "keep the data that was set aside; to try again: " + retry;
        if (restore.origin().replaced() == null) {
            invocation.warn(problem + "; " + remedy);
        } else {
            gaps.accept(new CtlException(ExitCode.PARTIAL, problem, remedy));
        }
    }

    private String resume() {
        return command("raftkvctl op resume %s", done.id());
    }

    private List<RestoreDestination> setAside() {
        return restore.places().stream()
                .filter(place -> place.aside() != null && !place.isInEpoch(0))
                .toList();
    }

    private Optional<RestoreUndo> run(BackupProgressListener watcher) throws IOException {
        invocation.info(
                "The restore is complete. Backing up the old data; if you interrupt this, continue with: " + resume());
        Optional<HistoryPoint> serving = Optional.ofNullable(restore.origin().replaced());
        SetAsideLogs logs = SetAsideLogs.of(
                Parallel.map(setAside(), this::readPosition).stream()
                        .flatMap(Optional::stream)
                        .toList(),
                serving);
        for (Survivor other : logs.others()) {
            invocation.warn("the old data of " + other.node() + " belongs to epoch " + other.epoch() + " of cluster "
                    + other.clusterId() + ", and is in no final backup; to back it up, " + manualBackup(other));
        }
        if (logs.members().isEmpty() && serving.isEmpty() && !logs.others().isEmpty()) {
            invocation.warn(
                    "there is no final backup, because the nodes' old data differs, and no leader reported which data was current");
            return Optional.empty();
        }
        if (logs.members().isEmpty()) {
            throw new CtlException(ExitCode.NOT_FOUND, "no node has readable old data of the cluster that was serving");
        }
        Survivor newest = logs.members().get(0);
        Optional<FinalBackupTarget> target =
                FinalBackupTarget.select(invocation, restore, SetAsideLogs.epochOf(newest), done.id());
        if (target.isEmpty()) {
            invocation.warn("there is no final backup, because " + NO_TARGET
                    + ". Any administrator who reaches such a repository can"
                    + " create it, and record the restore there: " + resume() + "; or "
                    + manualBackup(newest));
            return Optional.empty();
        }
        Optional<StoredFinalBackup> earlier = target.get().find();
        StoredFinalBackup stored = earlier.isPresent() ? earlier.get() : store(target.get(), logs.members(), watcher);
        stored.entry().ifPresent(entry -> new SuccessionRecorder(invocation, done).afterFinalBackup(restore, entry));
        return Optional.of(new RestoreUndo(
                stored.arguments().get(0),
                undoCommand(stored),
                stored.entry()
                        .flatMap(CatalogEntry::keptUntil)
                        .map(Instant::toString)
                        .orElse(null),
                logs.reachesEveryAcknowledgedWrite(stored.last()),
                logs.members().stream().map(Survivor::node).sorted().toList()));
    }

    private String manualBackup(Survivor member) {
        return "run this as root on " + member.node() + ": "
                + command("raftkv-agent offline backup --whole-log %s before-restore.tar.gz", directoryOf(member));
    }

    private Optional<Survivor> readPosition(RestoreDestination place) {
        try {
            return new OfflineRecoveryRunner(invocation, invocation.node(place.node()), place.aside()).readPosition();
        } catch (CtlException e) {
            invocation.warn("the final backup cannot use the old data of " + place.node() + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Backs up the first source whose data is intact, including the log entries that are not known to be committed. */
    private StoredFinalBackup store(FinalBackupTarget target, List<Survivor> sources, BackupProgressListener watcher)
            throws IOException {
        Survivor source = sources.get(0);
        Path directory = directoryOf(source);
        BackupFetcher origin = new OfflineBackupFetcher(
                invocation.hosts().offlineAgent(invocation.node(source.node())),
                directory.toString(),
                Optional.of(directory.getParent().toString()));
        long stoppedMillis = done.steps()
                .get(RestoreParameters.STOP_STEP - 1)
                .endedMillis()
                .orElse(done.ended().orElseThrow().atMillis());
        try (StepProgressDisplay progress = new StepProgressDisplay(invocation.output())) {
            return target.store(origin, Instant.ofEpochMilli(stoppedMillis), step -> {
                BackupProgressListener bar = progress.step(step);
                return (doneBytes, totalBytes) -> {
                    watcher.progress(doneBytes, totalBytes);
                    bar.progress(doneBytes, totalBytes);
                };
            });
        } catch (CtlException e) {
            if (e.exitCode() != ExitCode.DAMAGED || sources.size() == 1) {
                throw e;
            }
            invocation.warn("the final backup cannot use the old data of " + source.node() + ": " + e.getMessage());
            return store(target, sources.subList(1, sources.size()), watcher);
        }
    }

    private Path directoryOf(Survivor member) {
        return Path.of(
                restore.places().get(restore.nodes().indexOf(member.node())).aside());
    }

    private String undoCommand(StoredFinalBackup stored) {
        List<String> excluded = restore.excludedFrom(invocation.context());
        return command("raftkvctl restore run %s --context %s", stored.arguments(), restore.cluster())
                + RestoreAdvice.without(excluded);
    }
}

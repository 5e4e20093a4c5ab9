package io.raftkv.ctl.feature.restore.keys;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationProgressPrinter;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.ThrowawayAgent;
import io.raftkv.ctl.service.backup.UnrestorableException;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyState;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.disk.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A view of all keys at a restore point, served by a private local agent on loopback. Closing the view stops the agent
 * and deletes its data.
 */
final class PointInTimeView implements Closeable {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);

    private final TemporaryRestoreDirectory workspace;
    private final ThrowawayAgent agent;
    private final RestorePoint point;

    private PointInTimeView(TemporaryRestoreDirectory workspace, ThrowawayAgent agent, RestorePoint point) {
        this.workspace = workspace;
        this.agent = agent;
        this.point = point;
    }

    /**
     * Unpacks the backup and starts the agent.
     *
     * @param directory a directory with space for all of the backup's data
     */
    static PointInTimeView open(Invocation invocation, RestoreSelection selection, Path directory) throws IOException {
        Path binary = AgentBinaryLocator.find(invocation.environment());
        Output output = invocation.output();
        Optional<BackupKey> key = RestoreSelection.key(selection.keyFile());
        TemporaryRestoreDirectory workspace = TemporaryRestoreDirectory.create(
                directory,
                leftover ->
                        output.warnUnlessQuiet("removed the files of an earlier command that was killed: " + leftover));
        try (StepProgressDisplay progress = new StepProgressDisplay(output)) {
            RestorePoint point;
            try (Closeable archiveLock = archiveLock(selection, output)) {
                selection.fetch();
                point = new RestorePointSearch(new LocalDisk(), key)
                        .find(
                                selection.archives(),
                                selection.target(),
                                workspace.interruptible(progress.step("verify")));
                TemporaryRestoreDirectory.requireDiskSpace(directory, point.sizeBytes());
                workspace.unpack(point, key, progress.step("unpack"));
            }
            progress.close();
            try (OperationProgressPrinter waiting = new OperationProgressPrinter(output)) {
                waiting.started(1, "replay " + point.logEntries() + " log entries");
                return new PointInTimeView(workspace, startAgent(invocation, binary, workspace, selection), point);
            }
        } catch (IOException | RuntimeException e) {
            workspace.close();
            throw e;
        }
    }

    /**
     * Protects the archives from deletion until the result is closed. A remote repository's archives are
     * downloaded instead.
     */
    private static Closeable archiveLock(RestoreSelection selection, Output output) throws IOException {
        Optional<Repository> shared =
                selection.repository().filter(each -> each.directory().isPresent());
        if (shared.isEmpty()) {
            return () -> {};
        }
        RepositoryLock lock = shared.get().lockShared("restore keys", output::warnUnlessQuiet);
        return lock::close;
    }

    private static ThrowawayAgent startAgent(
            Invocation invocation, Path binary, TemporaryRestoreDirectory workspace, RestoreSelection selection)
            throws IOException {
        ThrowawayAgent agent = ThrowawayAgent.start(binary, workspace);
        try {
            agent.awaitReady(invocation.explicitTimeout().orElse(READY_TIMEOUT));
            return agent;
        } catch (UnrestorableException e) {
            agent.close();
            int last = selection.archives().size() - 1;
            throw new BackupInvalidException(selection.archives().get(last), e.getMessage());
        } catch (IOException | RuntimeException e) {
            agent.close();
            throw e;
        }
    }

    KeyState keys() {
        return new AgentKeyState(agent.client());
    }

    RestorePoint point() {
        return point;
    }

    /**
     * Checks for an interruption.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if Ctrl-C was pressed
     */
    void requireUninterrupted() {
        workspace.requireUninterrupted();
    }

    /** Creates a file that only this user can read, and that is deleted on close. */
    Path createFile(String name) throws IOException {
        return Files.createFile(workspace.path().resolve(name));
    }

    @Override
    public void close() throws IOException {
        try (workspace) {
            agent.close();
        }
    }
}

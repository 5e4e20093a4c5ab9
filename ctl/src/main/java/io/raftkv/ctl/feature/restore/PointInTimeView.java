package io.raftkv.ctl.feature.restore;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.StepProgress;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.ThrowawayAgent;
import io.raftkv.ctl.service.backup.UnrestorableException;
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
 * All keys as they were at one moment, read through an agent that has them to itself: on this machine, on loopback, and
 * gone with its data when this is closed.
 */
final class PointInTimeView implements AutoCloseable {
    private static final Duration READY_WITHIN = Duration.ofMinutes(10);

    private final TemporaryRestoreDirectory place;
    private final ThrowawayAgent agent;
    private final RestorePoint point;

    private PointInTimeView(TemporaryRestoreDirectory place, ThrowawayAgent agent, RestorePoint point) {
        this.place = place;
        this.agent = agent;
        this.point = point;
    }

    /** @param directory with room for all the data of the backup */
    static PointInTimeView open(Invocation invocation, RestoreSelection selection, Path directory) throws IOException {
        Path program = AgentBinaryLocator.find(invocation.environment());
        Output output = invocation.output();
        Optional<BackupKey> key = RestoreOperation.key(selection.keyFile());
        selection.fetch();
        TemporaryRestoreDirectory place = TemporaryRestoreDirectory.claim(
                directory, left -> output.remark("removed the files of an earlier command that was killed: " + left));
        try (StepProgress progress = new StepProgress(output)) {
            RestorePoint point;
            try (Closeable kept = kept(selection, output)) {
                point = new RestorePointSearch(new LocalDisk(), key)
                        .find(selection.archives(), selection.target(), place.watched(progress.step("verify")));
                TemporaryRestoreDirectory.requireRoom(directory, point.sizeBytes());
                place.unpack(point, key, progress.step("unpack"));
            }
            return new PointInTimeView(place, started(invocation, program, place, selection), point);
        } catch (IOException | RuntimeException e) {
            place.close();
            throw e;
        }
    }

    /** While this is open, nobody deletes the archives. Those of a remote repository were copied here already. */
    private static Closeable kept(RestoreSelection selection, Output output) throws IOException {
        Optional<Repository> shared =
                selection.repository().filter(each -> each.directory().isPresent());
        if (shared.isEmpty()) {
            return () -> {};
        }
        RepositoryLock lock = shared.get().lockShared("restore keys", output::remark);
        return lock::close;
    }

    private static ThrowawayAgent started(
            Invocation invocation, Path program, TemporaryRestoreDirectory place, RestoreSelection selection)
            throws IOException {
        ThrowawayAgent agent = ThrowawayAgent.start(program, place);
        try {
            agent.awaitReady(invocation.givenTimeout().orElse(READY_WITHIN));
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

    AgentClient client() {
        return agent.client();
    }

    RestorePoint point() {
        return point;
    }

    /** @throws io.raftkv.ctl.base.output.CtlException once Ctrl-C was pressed */
    void requireUninterrupted() {
        place.requireUninterrupted();
    }

    /** A new file that goes with the rest. Only this user can read it. */
    Path file(String name) throws IOException {
        return Files.createFile(place.path().resolve(name));
    }

    @Override
    public void close() throws IOException {
        try (place) {
            agent.close();
        }
    }
}

package io.raftkv.ctl.service.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.InsufficientSpaceException;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.service.repository.storage.ScratchDirectory;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A temporary directory into which a backup is restored. It is deleted on close or on Ctrl-C. */
public final class TemporaryRestoreDirectory implements AutoCloseable {
    /** The space that an agent needs in addition to the data, for its Raft engine, log and state files. */
    private static final long OVERHEAD_BYTES = 128L << 20;

    private static final long SHUTDOWN_TIMEOUT_SECONDS = 10;

    private final ScratchDirectory scratch;
    private final InterruptHook interruptHook;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean interrupted;
    private final List<Runnable> preRemovalActions = new CopyOnWriteArrayList<>();

    private TemporaryRestoreDirectory(ScratchDirectory scratch) {
        this.scratch = scratch;
        this.interruptHook = InterruptHook.run(this::onInterrupt);
    }

    /**
     * Creates a directory, after deleting any that terminated processes left behind.
     *
     * @param parent an existing directory
     * @param onStaleRemoved notified of each leftover directory
     */
    public static TemporaryRestoreDirectory create(Path parent, Consumer<Path> onStaleRemoved) throws IOException {
        return new TemporaryRestoreDirectory(ScratchDirectory.create(parent, onStaleRemoved));
    }

    /**
     * Checks the free disk space before anything is written.
     *
     * @throws InsufficientSpaceException if there is not enough
     */
    public static void requireDiskSpace(Path parent, long contentBytes) throws IOException {
        long usable = new LocalDisk().usableBytes(parent);
        if (usable < contentBytes + OVERHEAD_BYTES) {
            throw new InsufficientSpaceException(parent, contentBytes + OVERHEAD_BYTES, usable);
        }
    }

    public Path path() {
        return scratch.path();
    }

    /** Returns the directory into which the backup is unpacked. */
    public Path data() {
        return path().resolve("data");
    }

    /**
     * Unpacks a backup so that an agent can start on it. The archives are not needed afterward.
     *
     * @param key the key for encrypted archives
     */
    public void unpack(RestorePoint point, Optional<BackupKey> key, BackupProgressListener progress)
            throws IOException {
        new BackupExtractor(new LocalDisk(), key)
                .forDirectStart()
                .extract(point, data(), Optional.empty(), interruptible(progress));
        // An empty list replaces the backup's tokens, some of which may have been revoked.
        TokensResponse none = new TokensResponse(null, point.clusterId().toString(), 0, 0, List.of(), List.of());
        Files.write(data().resolve(TokenApi.PRESERVED_TOKENS_FILE), Json.bytes(none));
    }

    /** Adds an action to run on Ctrl-C before the files are deleted. */
    void beforeRemoval(Runnable action) {
        preRemovalActions.add(action);
    }

    /**
     * Checks for Ctrl-C, because failures after an interruption do not indicate a bad backup.
     *
     * @throws CtlException if Ctrl-C was pressed
     */
    public void requireUninterrupted() {
        if (interrupted) {
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted");
        }
    }

    /** Wraps a progress listener so that it aborts the running task after Ctrl-C. */
    public BackupProgressListener interruptible(BackupProgressListener progress) {
        return (done, total) -> {
            requireUninterrupted();
            progress.progress(done, total);
        };
    }

    /**
     * Handles Ctrl-C by signaling the running command to stop. The files are deleted once it has stopped, or after a
     * timeout.
     */
    private void onInterrupt() {
        interrupted = true;
        preRemovalActions.forEach(Runnable::run);
        try {
            if (!closed.await(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                scratch.remove();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException failure) {
            System.err.println(
                    path() + " could not be fully removed; the next drill or key restore will remove it: " + failure);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            scratch.close();
        } finally {
            closed.countDown();
            interruptHook.close();
        }
        if (interrupted) {
            awaitProcessExit();
        }
    }

    /** Blocks until the process exits, so that errors caused by the interruption are neither printed nor recorded. */
    private static void awaitProcessExit() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

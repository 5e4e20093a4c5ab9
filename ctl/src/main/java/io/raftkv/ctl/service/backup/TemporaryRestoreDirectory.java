package io.raftkv.ctl.service.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgress;
import io.raftkv.backup.InsufficientSpaceException;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.service.repository.ScratchDirectory;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The directory of one restored copy. It is removed when this is closed, also by Ctrl-C. */
public final class TemporaryRestoreDirectory implements AutoCloseable {
    /** What an agent needs beside the data: the files of its engine, of its log, of its state. */
    private static final long OVERHEAD_BYTES = 128L << 20;

    private static final long SHUTDOWN_TIMEOUT_SECONDS = 10;

    private final ScratchDirectory scratch;
    private final InterruptHook interruptHook;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean interrupted;
    private volatile Runnable preRemovalAction = () -> {};

    private TemporaryRestoreDirectory(ScratchDirectory scratch) {
        this.scratch = scratch;
        this.interruptHook = InterruptHook.run(this::onInterrupt);
    }

    /**
     * Makes one, after clearing away those whose process is gone.
     *
     * @param parent that exists
     * @param onStaleRemoved hears of each that was left
     */
    public static TemporaryRestoreDirectory create(Path parent, Consumer<Path> onStaleRemoved) throws IOException {
        return new TemporaryRestoreDirectory(ScratchDirectory.create(parent, onStaleRemoved));
    }

    /** @throws InsufficientSpaceException before anything is written */
    public static void requireDiskSpace(Path parent, long contentBytes) throws IOException {
        long usable = new LocalDisk().usableBytes(parent);
        if (usable < contentBytes + OVERHEAD_BYTES) {
            throw new InsufficientSpaceException(parent, contentBytes + OVERHEAD_BYTES, usable);
        }
    }

    public Path path() {
        return scratch.path();
    }

    /** Where the backup is unpacked. */
    public Path data() {
        return path().resolve("data");
    }

    /**
     * Puts a backup there, for an agent to start on. Its archives are not needed after that.
     *
     * @param key of encrypted archives
     */
    public void unpack(RestorePoint point, Optional<BackupKey> key, BackupProgress progress) throws IOException {
        new BackupExtractor(new LocalDisk(), key)
                .forDirectStart()
                .extract(point, data(), Optional.empty(), interruptible(progress));
    }

    /** @param action what has to be done at Ctrl-C before the files go */
    void beforeRemoval(Runnable action) {
        preRemovalAction = action;
    }

    /** @throws CtlException once Ctrl-C was pressed: failures after that do not mean that the backup is bad */
    public void requireUninterrupted() {
        if (interrupted) {
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted");
        }
    }

    /** The same, which also ends what it watches when this place is to go. */
    public BackupProgress interruptible(BackupProgress progress) {
        return (done, total) -> {
            requireUninterrupted();
            progress.progress(done, total);
        };
    }

    /** On Ctrl-C, while the command is at work: it is told to stop, and its files go when it has. */
    private void onInterrupt() {
        interrupted = true;
        preRemovalAction.run();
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

    /** An error caused by the interruption is neither shown nor recorded as a result. */
    private static void awaitProcessExit() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

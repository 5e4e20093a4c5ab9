package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

/**
 * Runs the steps and the background jobs of continuous backup on their own threads, so that a hung request cannot delay
 * a stop.
 */
final class FollowThreads implements Executor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final BooleanSupplier stop;
    private final Duration stopTimeout;
    private final ExecutorService background = Executors.newSingleThreadExecutor(DaemonThreads.factory("backup-job"));
    private volatile Future<?> lastJob = CompletableFuture.completedFuture(null);
    private volatile Thread finalUploader;

    /** @param stopTimeout the time after a stop request within which all work must end */
    FollowThreads(BooleanSupplier stop, Duration stopTimeout) {
        this.stop = stop;
        this.stopTimeout = stopTimeout;
    }

    /**
     * Runs the steps until they end, and then waits for the background job.
     *
     * @return empty if the steps did not end within the stop timeout
     */
    <T> Optional<T> run(Callable<T> steps) throws IOException {
        FutureTask<T> result = new FutureTask<>(steps);
        DaemonThreads.start("backup-follow", result);
        try {
            await(() -> result.isDone() || isStopping());
            Deadline deadline = Deadline.in(stopTimeout);
            await(() -> (result.isDone() && !hasJob()) || deadline.isExpired());
            return result.isDone() ? Optional.of(result.get()) : Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : restartRequired(e.getCause());
        } finally {
            result.cancel(true);
            background.shutdown();
        }
    }

    /** Reports an {@link Error}, such as a class or native library that an update has removed. */
    private static CtlException restartRequired(Throwable error) {
        return new CtlException(
                ExitCode.FAILURE,
                "this process cannot continue: " + error,
                "start the command again; an update may have replaced its files or Java",
                error);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    @Override
    public void execute(Runnable job) {
        lastJob = background.submit(job);
    }

    boolean hasJob() {
        return !lastJob.isDone();
    }

    boolean isStopping() {
        return stop.getAsBoolean() || Thread.currentThread().isInterrupted();
    }

    /** Waits until the deadline or a stop request. */
    void pause(Deadline until) {
        while (!until.isExpired() && !isStopping()) {
            until.pause(POLL_INTERVAL);
        }
    }

    /** Exempts the calling thread's transfers from {@link #cancelOnStop}. */
    void beginFinalUpload() {
        finalUploader = Thread.currentThread();
    }

    /** Returns a listener that cancels a transfer after a stop request. */
    BackupProgressListener cancelOnStop() {
        return (doneBytes, totalBytes) -> {
            if (isStopping() && !Thread.currentThread().equals(finalUploader)) {
                throw new CtlException(ExitCode.INTERRUPTED, "the transfer was canceled");
            }
        };
    }
}

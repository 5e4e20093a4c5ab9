package io.raftkv.http.recording;

import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs the audit log's disk I/O, so that a stalled disk blocks neither a selector thread nor the request timer. */
final class AuditThread implements AutoCloseable {
    private static final int QUEUED_MAX = 4096;
    private static final Duration WAIT_MAX = Duration.ofSeconds(1);
    private static final Duration STALLED_AFTER = Duration.ofSeconds(3);

    private final Runnable fsync;
    private final Semaphore queueSlots = new Semaphore(QUEUED_MAX);
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, DaemonThreads.factory("http-audit"), new ThreadPoolExecutor.DiscardPolicy());
    private volatile OptionalLong busySinceNanos = OptionalLong.empty();

    /** @param fsync writes pending summaries and fsyncs; runs every second and on close */
    AuditThread(Runnable fsync) {
        this.fsync = fsync;
        thread.scheduleWithFixedDelay(() -> run(fsync), 1, 1, TimeUnit.SECONDS);
    }

    /**
     * Queues a write. The future completes when the write finishes or after one second, or immediately if the disk is
     * stalled.
     */
    CompletableFuture<Void> submit(Runnable write, Runnable ifQueueIsFull) {
        if (!queueSlots.tryAcquire()) {
            ifQueueIsFull.run();
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        thread.execute(() -> {
            queueSlots.release();
            run(write);
            done.complete(null);
        });
        return done.completeOnTimeout(null, isStalled() ? 0 : WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void run(Runnable task) {
        busySinceNanos = OptionalLong.of(System.nanoTime());
        try {
            task.run();
        } finally {
            busySinceNanos = OptionalLong.empty();
        }
    }

    boolean isStalled() {
        return busySinceNanos.stream().anyMatch(since -> System.nanoTime() - since > STALLED_AFTER.toNanos());
    }

    @Override
    public void close() {
        submit(fsync, () -> {}).join();
        thread.shutdown();
    }
}

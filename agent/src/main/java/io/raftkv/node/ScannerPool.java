package io.raftkv.node;

import io.raftkv.api.usage.LimitKind;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import io.raftkv.limit.Permit;
import io.raftkv.limit.SharedLimit;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/** Runs lists and other reads of several keys on threads of their own. Some threads are reserved, so that a list need not wait for another client's lists. */
final class ScannerPool implements AutoCloseable {
    private static final int RESERVED_THREADS = 2;
    /** Shorter waits for a thread are normal. */
    private static final Duration REPORTED_WAIT = Duration.ofSeconds(1);

    private final ExecutorService pool = Executors.newFixedThreadPool(
            ReaderPool.THREADS + RESERVED_THREADS, DaemonThreads.factory("raftkv-scanner"));
    private final Semaphore queueSpace = new Semaphore(ReaderPool.QUEUE_CAPACITY);
    private final SharedLimit threads;

    ScannerPool(LimitLog log) {
        threads = new SharedLimit(
                LimitKind.LIST_THREADS, ReaderPool.THREADS, RESERVED_THREADS, ReaderPool.QUEUE_FULL, log);
    }

    /** Returns an executor that throws {@link io.raftkv.api.ApiException} OVERLOADED if the queue is full. */
    Executor forClient(Client client) {
        return scan -> execute(threads.permitFor(client), scan);
    }

    private void execute(Permit thread, Runnable scan) {
        if (pool.isShutdown() || !queueSpace.tryAcquire()) {
            throw thread.reject();
        }
        long queuedNanos = System.nanoTime();
        thread.await(1, () -> {
            try {
                pool.execute(() -> run(thread, scan, queuedNanos));
            } catch (RejectedExecutionException stopping) {
                // The HTTP server stops before this pool, so no client is waiting for the result.
            }
        });
    }

    private void run(Permit thread, Runnable scan, long queuedNanos) {
        try (thread) {
            queueSpace.release();
            if (System.nanoTime() - queuedNanos > REPORTED_WAIT.toNanos()) {
                thread.recordDelay();
            }
            scan.run();
        }
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}

package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.util.DaemonThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A thread pool for short reads that may block on the disk. It rejects reads when its queue is full, so that clients see the
 * overload.
 */
final class ReaderPool implements Executor, AutoCloseable {
    static final int QUEUE_CAPACITY = 16_384;
    static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());
    static final String QUEUE_FULL = "too many reads are waiting for the disk";

    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUE_CAPACITY),
            DaemonThreads.factory("raftkv-reader"));

    @Override
    public void execute(Runnable task) {
        try {
            pool.execute(task);
        } catch (RejectedExecutionException full) {
            throw new ApiException(ErrorCode.OVERLOADED, QUEUE_FULL);
        }
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}

package io.raftkv.raft.jraft;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The executors that RaftKV runs for the engine.
 *
 * @param completions one thread that completes proposals when many are applied together
 * @param snapshots one thread that creates and publishes checkpoints
 * @param entries one thread for the queued tasks of the {@link SerialExecutor} that handles entries, votes and reads
 * @param lock one thread that probes the engine's lock for {@link Watchdog}
 * @param installs a small pool whose threads wait until a snapshot from the leader has arrived or is superseded
 * @param requests a small pool for all other peer requests
 */
record EngineExecutors(
        ExecutorService completions,
        ExecutorService snapshots,
        ExecutorService entries,
        ExecutorService lock,
        ExecutorService installs,
        ExecutorService requests) {
    static final String ENTRIES = "raft-entries";
    static final String LOCK = "raft-lock";

    private static final int REQUEST_THREADS = 8;
    private static final int REQUESTS_WAITING_MAX = 4096;
    /** Each task holds one batch of applied entries. The engine's proposal queue bounds their number. */
    private static final int COMPLETIONS_WAITING_MAX = 65_536;

    private static final int SNAPSHOTS_WAITING_MAX = 4;

    static EngineExecutors start() {
        return new EngineExecutors(
                pool("raft-completions", 1, COMPLETIONS_WAITING_MAX),
                pool("raft-snapshots", 1, SNAPSHOTS_WAITING_MAX),
                pool(ENTRIES, 1, REQUESTS_WAITING_MAX),
                pool(LOCK, 1, 1),
                pool("raft-installs", REQUEST_THREADS, REQUESTS_WAITING_MAX),
                pool("raft-requests", REQUEST_THREADS, REQUESTS_WAITING_MAX));
    }

    void stop() {
        requests.shutdownNow();
        installs.shutdownNow();
        entries.shutdownNow();
        lock.shutdownNow();
        snapshots.shutdown();
        completions.shutdown();
    }

    private static ExecutorService pool(String name, int threads, int waitingMax) {
        AtomicInteger count = new AtomicInteger();
        ThreadFactory factory = task -> {
            Thread thread = new Thread(task, threads == 1 ? name : name + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 60, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}

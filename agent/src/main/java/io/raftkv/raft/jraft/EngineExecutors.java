package io.raftkv.raft.jraft;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Our own threads for the engine.
 *
 * @param completions one; completes proposals when many were applied together
 * @param snapshots one; makes checkpoints and publishes them
 * @param entries one; takes entries and heartbeats from the leader, and requests for votes
 * @param lock one; only asks whether the engine's lock can be had, for {@link Watchdog}
 * @param installs a few; each waits until a snapshot from the leader has arrived, or a later one takes its place
 * @param requests a few; answer all other requests of members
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
    /** Each holds one run of applied entries; the engine's own queue of proposals bounds how many there can be. */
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

package io.raftkv.node;

import io.raftkv.disk.Disk;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotHold;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the newest snapshot once a day, to detect silent disk corruption while other members still have intact
 * copies. Most of a snapshot's table files are shared with the live state. Corruption is reported but not repaired.
 * {@link #scrubIfDue} is called about once per second.
 */
final class SnapshotScrubber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScrubber.class);
    /** A system property for tests that sets the initial delay and the interval, in milliseconds. */
    private static final String INTERVAL_PROPERTY = "raftkv.scrubMillis";

    private static final Duration INITIAL_DELAY = Duration.ofHours(1);
    private static final Duration DEFAULT_INTERVAL = Duration.ofDays(1);
    /** Slow enough not to affect clients: 100 GB takes two hours. */
    private static final long BYTES_PER_SECOND = 16L << 20;

    private final Disk disk;
    private final SnapshotStore store;
    private final Supplier<Optional<PublishedSnapshot>> newest;
    private final NodeListener listener;
    private final LongSupplier nanoClock;
    private final long intervalNanos;
    private final ExecutorService thread;
    private volatile long nextNanos;

    SnapshotScrubber(
            Disk disk,
            SnapshotStore store,
            Supplier<Optional<PublishedSnapshot>> newest,
            NodeListener listener,
            LongSupplier nanoClock) {
        this.disk = disk;
        this.store = store;
        this.newest = newest;
        this.listener = listener;
        this.nanoClock = nanoClock;
        this.intervalNanos =
                TimeUnit.MILLISECONDS.toNanos(Long.getLong(INTERVAL_PROPERTY, DEFAULT_INTERVAL.toMillis()));
        this.nextNanos = nanoClock.getAsLong() + Math.min(intervalNanos, INITIAL_DELAY.toNanos());
        this.thread = Executors.newSingleThreadExecutor(task -> {
            Thread created = DaemonThreads.create("raftkv-scrub", task);
            created.setPriority(Thread.MIN_PRIORITY);
            return created;
        });
    }

    void scrubIfDue() {
        if (nanoClock.getAsLong() - nextNanos >= 0) {
            nextNanos = nanoClock.getAsLong() + intervalNanos;
            thread.execute(() -> newest.get().ifPresent(this::read));
        }
    }

    void read(PublishedSnapshot snapshot) {
        Throttle throttle = new Throttle(System.nanoTime());
        try (SnapshotHold held = store.hold(snapshot)) {
            List<String> problems = SnapshotVerificationLevel.FULL.problems(disk, snapshot.directory(), throttle::read);
            for (String problem : problems) {
                LOG.error(
                        "snapshot corrupt: {}. The snapshot shares table files with the live database,"
                                + " which may be corrupt too. Remedy, if the other members are healthy: run"
                                + " raftkvctl replace with this node's ID path={}",
                        problem,
                        snapshot.directory());
            }
            listener.snapshotScrubbed(throttle.bytes(), problems.size());
            if (problems.isEmpty()) {
                LOG.info(
                        "snapshot verified index={} bytes={}",
                        snapshot.manifest().index(),
                        throttle.bytes());
            }
        } catch (IOException e) {
            if (!thread.isShutdown()) {
                LOG.error("snapshot cannot be read back, its disk may be failing path={}", snapshot.directory(), e);
                listener.snapshotScrubbed(throttle.bytes(), 1);
            }
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    /** Limits the average read rate by pausing the reading thread. */
    private record Throttle(long begunNanos, AtomicLong read) {
        Throttle(long begunNanos) {
            this(begunNanos, new AtomicLong());
        }

        long bytes() {
            return read.get();
        }

        void read(int bytes) {
            long due = begunNanos + (long) (read.addAndGet(bytes) * 1e9 / BYTES_PER_SECOND);
            while (due - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
        }
    }
}

package io.raftkv.raft.jraft;

import io.raftkv.raft.EngineHangsException;
import io.raftkv.util.DaemonThreads;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Notices that this process hangs, so that it ends and its service starts it again. It hangs if threads wait for each
 * other's locks, or if a {@link LivenessProbe} of life does not come.
 *
 * <p>What counts is how often this has looked, not how much time has passed. So a machine that stood still, or has far
 * more to do than it can, does not look like a process that hangs. Nor does a node that has much to apply: its queue may
 * be full for minutes, and whoever adds to it waits with the engine's lock. A stalled disk is no hang either,
 * because a restart cannot cure it.
 */
final class Watchdog implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    /** A slow disk may take many seconds to store a vote, and the engine's lock is held meanwhile. */
    static final int MISSED_CHECKS_MAX = 15;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final List<LivenessProbe> probes;
    private final LongSupplier applied;
    private final BooleanSupplier diskStalled;
    private final Consumer<Throwable> fatal;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("raft-watch"));
    private Set<Long> deadlocked = Set.of();
    private long lastApplied;

    /**
     * @param applied index of the last entry
     * @param fatal gets an {@link EngineHangsException}
     */
    Watchdog(List<LivenessProbe> probes, LongSupplier applied, BooleanSupplier diskStalled, Consumer<Throwable> fatal) {
        this.probes = probes;
        this.applied = applied;
        this.diskStalled = diskStalled;
        this.fatal = fatal;
    }

    Watchdog start() {
        scheduler.scheduleWithFixedDelay(
                this::check, CHECK_INTERVAL.toMillis(), CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return this;
    }

    void check() {
        Set<Long> now = deadlocked();
        Set<Long> stillDeadlocked = new HashSet<>(now);
        stillDeadlocked.retainAll(deadlocked); // whoever waits with a time limit finds a way out
        deadlocked = now;
        if (!stillDeadlocked.isEmpty()) {
            fatal.accept(
                    hangException("threads are deadlocked", thread -> stillDeadlocked.contains(thread.getThreadId())));
            return;
        }
        long index = applied.getAsLong();
        boolean idle = index == lastApplied && !diskStalled.getAsBoolean();
        lastApplied = index;
        probes.stream()
                .filter(livenessProbe -> livenessProbe.checkOverdue(idle))
                .findFirst()
                .ifPresent(livenessProbe -> fatal.accept(hangException(
                        livenessProbe.failureMessage,
                        thread -> thread.getThreadName().equals(livenessProbe.thread))));
    }

    private Set<Long> deadlocked() {
        long[] matches = threads.findDeadlockedThreads();
        return matches == null ? Set.of() : Arrays.stream(matches).boxed().collect(Collectors.toSet());
    }

    private EngineHangsException hangException(String description, Predicate<ThreadInfo> hanging) {
        List<ThreadInfo> matches = Arrays.stream(threads.dumpAllThreads(false, false))
                .filter(hanging)
                .toList();
        String names = matches.stream()
                .map(thread -> thread.getThreadName()
                        + (thread.getLockOwnerName() == null ? "" : " waits for " + thread.getLockOwnerName()))
                .collect(Collectors.joining(", "));
        StackTraceElement[] stackTrace = matches.stream()
                .limit(1)
                .flatMap(thread -> Arrays.stream(thread.getStackTrace()))
                .dropWhile(frame -> frame.getClassName().startsWith("java") // how a thread waits is no news
                        || frame.getClassName().startsWith("jdk"))
                .toArray(StackTraceElement[]::new);
        return new EngineHangsException(description + ": " + names, stackTrace);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}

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
 * Detects a hung engine, so that the process exits and the service manager restarts it. A hang is a deadlock or a
 * {@link LivenessProbe} that does not complete.
 *
 * <p>The watchdog counts checks instead of elapsed time, so a paused or overloaded machine is not mistaken for a hang.
 * Neither is an apply backlog, although the queue may be full for minutes while producers block holding the engine's
 * lock. A stalled disk does not count either, because a restart cannot fix it.
 */
final class Watchdog implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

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
     * Creates a watchdog.
     *
     * @param applied supplies the last applied index
     * @param fatal receives an {@link EngineHangsException}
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
        stillDeadlocked.retainAll(deadlocked); // a deadlock with a timed wait resolves itself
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
                .dropWhile(frame -> frame.getClassName().startsWith("java") // skip the JDK's own wait frames
                        || frame.getClassName().startsWith("jdk"))
                .toArray(StackTraceElement[]::new);
        return new EngineHangsException(description + ": " + names, stackTrace);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}

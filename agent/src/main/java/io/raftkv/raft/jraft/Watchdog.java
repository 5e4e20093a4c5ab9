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
    private static final Duration LOOK_EVERY = Duration.ofSeconds(2);
    /** A slow disk may take many seconds to store a vote, and the engine's lock is held meanwhile. */
    static final int SILENT_LOOKS_MAX = 15;

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final List<LivenessProbe> signs;
    private final LongSupplier applied;
    private final BooleanSupplier diskStalled;
    private final Consumer<Throwable> fatal;
    private final ScheduledExecutorService looking =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("raft-watch"));
    private Set<Long> deadlocked = Set.of();
    private long lastApplied;

    /**
     * @param applied index of the last entry
     * @param fatal gets an {@link EngineHangsException}
     */
    Watchdog(List<LivenessProbe> signs, LongSupplier applied, BooleanSupplier diskStalled, Consumer<Throwable> fatal) {
        this.signs = signs;
        this.applied = applied;
        this.diskStalled = diskStalled;
        this.fatal = fatal;
    }

    Watchdog start() {
        looking.scheduleWithFixedDelay(this::look, LOOK_EVERY.toMillis(), LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        return this;
    }

    void look() {
        Set<Long> now = deadlocked();
        Set<Long> still = new HashSet<>(now);
        still.retainAll(deadlocked); // whoever waits with a time limit finds a way out
        deadlocked = now;
        if (!still.isEmpty()) {
            fatal.accept(hang("threads are deadlocked", thread -> still.contains(thread.getThreadId())));
            return;
        }
        long index = applied.getAsLong();
        boolean idle = index == lastApplied && !diskStalled.getAsBoolean();
        lastApplied = index;
        signs.stream()
                .filter(sign -> sign.isMissing(idle))
                .findFirst()
                .ifPresent(sign -> fatal.accept(
                        hang(sign.meaning, thread -> thread.getThreadName().equals(sign.thread))));
    }

    private Set<Long> deadlocked() {
        long[] found = threads.findDeadlockedThreads();
        return found == null ? Set.of() : Arrays.stream(found).boxed().collect(Collectors.toSet());
    }

    private EngineHangsException hang(String what, Predicate<ThreadInfo> hanging) {
        List<ThreadInfo> found = Arrays.stream(threads.dumpAllThreads(false, false))
                .filter(hanging)
                .toList();
        String names = found.stream()
                .map(thread -> thread.getThreadName()
                        + (thread.getLockOwnerName() == null ? "" : " waits for " + thread.getLockOwnerName()))
                .collect(Collectors.joining(", "));
        StackTraceElement[] where = found.stream()
                .limit(1)
                .flatMap(thread -> Arrays.stream(thread.getStackTrace()))
                .dropWhile(frame -> frame.getClassName().startsWith("java") // how a thread waits is no news
                        || frame.getClassName().startsWith("jdk"))
                .toArray(StackTraceElement[]::new);
        return new EngineHangsException(what + ": " + names, where);
    }

    @Override
    public void close() {
        looking.shutdownNow();
    }
}

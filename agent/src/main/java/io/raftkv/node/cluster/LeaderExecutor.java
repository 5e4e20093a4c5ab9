package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's cluster management on a single thread: operator requests, and periodic tasks that reconcile the
 * configuration with the member records. Only one change is therefore in progress at a time, and a new leader resumes
 * work that a crash interrupted.
 */
public final class LeaderExecutor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderExecutor.class);
    private static final Duration TICK = Duration.ofMillis(250);
    private static final int MAX_QUEUED_REQUESTS = 64;

    private final ScheduledThreadPoolExecutor executor;
    private final AtomicInteger waiting = new AtomicInteger();
    private final List<PeriodicTask> periodicTasks = new CopyOnWriteArrayList<>();
    private final Consumer<Throwable> fatal;
    private ScheduledFuture<?> tickFuture;

    /** @param fatal notified of a broken invariant, which must terminate the process */
    public LeaderExecutor(Consumer<Throwable> fatal) {
        this.fatal = fatal;
        this.executor = new ScheduledThreadPoolExecutor(1, DaemonThreads.factory("raftkv-leader-duties"));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Adds a periodic task, which must return immediately if this node is not the leader. */
    public void addPeriodicTask(Runnable action) {
        periodicTasks.add(new PeriodicTask(action));
    }

    public void start() {
        tickFuture = executor.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs the periodic tasks without waiting for the next tick. */
    public void wake() {
        try {
            executor.execute(this::tick);
        } catch (RejectedExecutionException e) {
            LOG.debug("leader tasks have ended, wake-up ignored");
        }
    }

    /** Submits a request that requires a leader that has applied all earlier leaders' commits. */
    public <T> CompletableFuture<T> submitAsLeader(ServingGate gate, MembershipWriter changes, Callable<T> request) {
        return gate.faultRejection()
                .<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> submit(() -> {
                    changes.awaitLeadership();
                    return request.call();
                }));
    }

    /** Queues a request to run in submission order. */
    public <T> CompletableFuture<T> submit(Callable<T> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        if (waiting.incrementAndGet() > MAX_QUEUED_REQUESTS) {
            waiting.decrementAndGet();
            result.completeExceptionally(
                    new ApiException(ErrorCode.OVERLOADED, "too many membership requests are waiting"));
            return result;
        }
        try {
            executor.execute(() -> run(request, result));
        } catch (RejectedExecutionException e) {
            waiting.decrementAndGet();
            result.completeExceptionally(new ApiException(ErrorCode.NOT_READY, "this node is stopping"));
        }
        return result;
    }

    private <T> void run(Callable<T> request, CompletableFuture<T> result) {
        waiting.decrementAndGet();
        try {
            result.complete(request.call());
        } catch (Exception failure) {
            result.completeExceptionally(failure);
        } catch (Error error) {
            result.completeExceptionally(error);
            fatal.accept(error);
        }
    }

    /** Runs all periodic tasks. A failing task does not affect the others. */
    private void tick() {
        periodicTasks.forEach(this::tick);
    }

    private void tick(PeriodicTask tick) {
        try {
            tick.action.run();
            tick.lastFailure = "";
        } catch (RuntimeException failure) {
            if (!failure.toString().equals(tick.lastFailure)) {
                tick.lastFailure = failure.toString();
                LOG.warn("leader task failed, will retry error={}", tick.lastFailure);
            }
        } catch (Error error) {
            fatal.accept(error);
        }
    }

    /** A periodic task and its last failure, kept so that a persistent failure is logged only once. */
    private static final class PeriodicTask {
        private final Runnable action;
        private String lastFailure = "";

        PeriodicTask(Runnable action) {
            this.action = action;
        }
    }

    @Override
    public void close() {
        if (tickFuture != null) {
            tickFuture.cancel(false);
        }
        executor.shutdownNow();
    }
}

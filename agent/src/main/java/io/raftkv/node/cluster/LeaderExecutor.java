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
 * One thread for everything that a leader does for its cluster: requests of operators, and regular checks for changes
 * that the records ask for but the configuration does not have yet. So there is never more than one change at a time,
 * and the next leader continues where a crash interrupted.
 */
public final class LeaderExecutor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaderExecutor.class);
    private static final Duration TICK = Duration.ofMillis(250);
    private static final int MAX_QUEUED_REQUESTS = 64;
    private static final Duration POLL = Duration.ofMillis(5);

    private final ScheduledThreadPoolExecutor executor;
    private final AtomicInteger waiting = new AtomicInteger();
    private final List<PeriodicTask> periodicTasks = new CopyOnWriteArrayList<>();
    private final Consumer<Throwable> fatal;
    private ScheduledFuture<?> tickFuture;

    /** @param fatal hears of a broken invariant, which must end the process */
    public LeaderExecutor(Consumer<Throwable> fatal) {
        this.fatal = fatal;
        this.executor = new ScheduledThreadPoolExecutor(1, DaemonThreads.factory("raftkv-leader-duties"));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Adds a regular duty; it must return at once where this node does not lead. */
    public void addPeriodicTask(Runnable action) {
        periodicTasks.add(new PeriodicTask(action));
    }

    public void start() {
        tickFuture = executor.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Checks soon, not only at the next tick. */
    public void wake() {
        try {
            executor.execute(this::tick);
        } catch (RejectedExecutionException e) {
            log.debug("leader tasks have ended, wake-up ignored");
        }
    }

    /** Submits a request that needs a leader who has applied all that earlier ones committed. */
    public <T> CompletableFuture<T> submitAsLeader(ServingGate gate, MembershipWriter changes, Callable<T> request) {
        return gate.faultRejection()
                .<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> submit(() -> {
                    changes.awaitLeadership();
                    return request.call();
                }));
    }

    /** Runs one request after those before it. */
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

    /** For a request that waits for the engine. This thread has nothing else to do in the meantime. */
    public static void pause() {
        try {
            Thread.sleep(POLL.toMillis());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    public static ApiException interrupted() {
        Thread.currentThread().interrupt();
        return new ApiException(ErrorCode.OUTCOME_UNKNOWN, "this node is stopping");
    }

    /** Each duty runs on its own: if one fails, the others still run. */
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
                log.warn("leader task failed, will retry error={}", tick.lastFailure);
            }
        } catch (Error error) {
            fatal.accept(error);
        }
    }

    /** A duty and the reason of its last failure, so that a lasting failure is logged only once. */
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

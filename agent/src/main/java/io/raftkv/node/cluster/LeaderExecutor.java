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
    private static final int WAITING_REQUESTS_MAX = 64;
    private static final Duration POLL = Duration.ofMillis(5);

    private final ScheduledThreadPoolExecutor thread;
    private final AtomicInteger waiting = new AtomicInteger();
    private final List<PeriodicTask> looks = new CopyOnWriteArrayList<>();
    private final Consumer<Throwable> fatal;
    private ScheduledFuture<?> ticking;

    /** @param fatal hears of a broken invariant, which must end the process */
    public LeaderExecutor(Consumer<Throwable> fatal) {
        this.fatal = fatal;
        this.thread = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("raftkv-leader-duties"));
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Adds a regular duty; it must return at once where this node does not lead. */
    public void regularly(Runnable duty) {
        looks.add(new PeriodicTask(duty));
    }

    public void start() {
        ticking = thread.scheduleWithFixedDelay(this::look, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Checks soon, not only at the next tick. */
    public void wake() {
        try {
            thread.execute(this::look);
        } catch (RejectedExecutionException e) {
            log.debug("leader tasks have ended, wake-up ignored");
        }
    }

    /** Submits a request that needs a leader who has applied all that earlier ones committed. */
    public <T> CompletableFuture<T> asLeader(ServingGate gate, MembershipWriter changes, Callable<T> request) {
        return gate.faultRefusal()
                .<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> submit(() -> {
                    changes.awaitLeadership();
                    return request.call();
                }));
    }

    /** Runs one request after those before it. */
    public <T> CompletableFuture<T> submit(Callable<T> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (waiting.incrementAndGet() > WAITING_REQUESTS_MAX) {
            waiting.decrementAndGet();
            answer.completeExceptionally(
                    new ApiException(ErrorCode.OVERLOADED, "too many membership requests are waiting"));
            return answer;
        }
        try {
            thread.execute(() -> run(request, answer));
        } catch (RejectedExecutionException e) {
            waiting.decrementAndGet();
            answer.completeExceptionally(new ApiException(ErrorCode.NOT_READY, "this node is stopping"));
        }
        return answer;
    }

    private <T> void run(Callable<T> request, CompletableFuture<T> answer) {
        waiting.decrementAndGet();
        try {
            answer.complete(request.call());
        } catch (Exception failure) {
            answer.completeExceptionally(failure);
        } catch (Error broken) {
            answer.completeExceptionally(broken);
            fatal.accept(broken);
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
    private void look() {
        looks.forEach(this::look);
    }

    private void look(PeriodicTask look) {
        try {
            look.duty.run();
            look.lastFailure = "";
        } catch (RuntimeException failure) {
            if (!failure.toString().equals(look.lastFailure)) {
                look.lastFailure = failure.toString();
                log.warn("leader task failed, will retry error={}", look.lastFailure);
            }
        } catch (Error broken) {
            fatal.accept(broken);
        }
    }

    /** A duty and the reason of its last failure, so that a lasting failure is logged only once. */
    private static final class PeriodicTask {
        private final Runnable duty;
        private String lastFailure = "";

        PeriodicTask(Runnable duty) {
            this.duty = duty;
        }
    }

    @Override
    public void close() {
        if (ticking != null) {
            ticking.cancel(false);
        }
        thread.shutdownNow();
    }
}

package io.raftkv.http.endpoint;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.util.DaemonThreads;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the node's health check on a dedicated thread with a timeout. A node whose check hangs is reported as degraded
 * within two seconds.
 */
public final class HealthCheckRunner implements AutoCloseable {
    static final long TIMEOUT_MILLIS = 1500;

    private final Supplier<HealthResponse> check;
    private final String stuckStatus;
    private final ExecutorService thread;
    private CompletableFuture<HealthResponse> running = CompletableFuture.completedFuture(null);

    /** @param stuckStatus the status to report if the check does not return */
    public HealthCheckRunner(String name, Supplier<HealthResponse> check, String stuckStatus) {
        this.check = check;
        this.stuckStatus = stuckStatus;
        // The queue holds at most one check, because a check is submitted only after the previous one has finished.
        this.thread = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1), DaemonThreads.factory("http-" + name));
    }

    /** Starts a check or joins the running one, so that a hung check is started only once. */
    synchronized CompletableFuture<HealthResponse> checkAsync() {
        if (running.isDone()) {
            CompletableFuture<HealthResponse> next = new CompletableFuture<>();
            thread.execute(() -> run(next));
            running = next;
        }
        return running.copy()
                .completeOnTimeout(
                        failureResponse("did not finish within " + TIMEOUT_MILLIS + " ms"),
                        TIMEOUT_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void run(CompletableFuture<HealthResponse> result) {
        try {
            result.complete(check.get());
        } catch (RuntimeException e) {
            result.complete(failureResponse("failed: " + e));
        }
    }

    private HealthResponse failureResponse(String reason) {
        HealthProblem problem = new HealthProblem(HealthProblem.NO_CHECK, "the node's health check " + reason);
        return HealthResponse.of(stuckStatus, null, List.of(problem), null);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

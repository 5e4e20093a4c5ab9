package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Runs read-only work concurrently under one deadline. Late work is abandoned, and reported as not checked. */
final class TimedCollector {
    private final Deadline deadline;
    private final List<String> skipped = new CopyOnWriteArrayList<>();

    TimedCollector(Deadline deadline) {
        this.deadline = deadline;
    }

    Deadline deadline() {
        return deadline;
    }

    /**
     * Starts the work.
     *
     * @param subject names the work in the report if it is late
     * @return waits for the result, or returns the fallback at the deadline
     */
    <T> Supplier<T> start(String subject, T fallback, Supplier<T> work) {
        return start(
                deadline,
                () -> {
                    skip("unknown, because the response was too slow: " + subject);
                    return fallback;
                },
                work);
    }

    /** Starts work that has its own deadline, because other work depends on its result. */
    static <T> Supplier<T> start(Deadline by, Supplier<T> ifLate, Supplier<T> work) {
        CompletableFuture<T> result = CompletableFuture.supplyAsync(work, task -> DaemonThreads.start("doctor", task));
        return () -> {
            try {
                return result.get(by.remaining().toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                return ifLate.get();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof RuntimeException failure
                        ? failure
                        : new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CtlException(ExitCode.INTERRUPTED, "interrupted", null, e);
            }
        };
    }

    void skip(String reason) {
        skipped.add(reason);
    }

    /** Returns the reasons that checks were skipped. */
    List<String> skipped() {
        return skipped.stream().distinct().sorted().toList();
    }
}

package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;

/** Runs a task for several nodes concurrently. */
public final class Parallel {
    private static final int THREADS_MAX = 16;

    private Parallel() {}

    /**
     * Applies a function to all items concurrently. Waits for every task even if one fails, so that none overlaps with
     * the caller's next action.
     *
     * @return the results in item order
     * @throws RuntimeException the first failure in item order
     */
    public static <T, R> List<R> map(Collection<T> items, Function<T, R> work) {
        ExecutorService executor = Executors.newFixedThreadPool(THREADS_MAX, DaemonThreads.factory("at-once"));
        try {
            List<Callable<R>> tasks = new ArrayList<>();
            items.forEach(item -> tasks.add(() -> work.apply(item)));
            List<R> results = new ArrayList<>();
            for (Future<R> future : executor.invokeAll(tasks)) {
                results.add(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for several nodes", null, e);
        } finally {
            executor.shutdownNow();
        }
    }

    /** Tests all items concurrently, as {@link #map} does, and returns those that match. */
    public static <T> List<T> filter(Collection<T> items, Predicate<T> test) {
        return map(items, item -> Optional.of(item).filter(test)).stream()
                .flatMap(Optional::stream)
                .toList();
    }
}

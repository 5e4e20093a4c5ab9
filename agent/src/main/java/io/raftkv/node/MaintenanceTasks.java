package io.raftkv.node;

import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the periodic tasks of every node, leader or not, on a single thread. */
final class MaintenanceTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceTasks.class);
    private static final Duration STARTUP_POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final List<BooleanSupplier> startupChecks;
    private final SnapshotScrubber scrub;
    private final List<Runnable> tasks;
    private final Consumer<Throwable> onFatalError;
    private final ScheduledExecutorService thread;

    /**
     * @param startupChecks the checks to repeat frequently, each until it returns true
     * @param tasks the tasks to run in order, about once per second
     */
    MaintenanceTasks(
            List<BooleanSupplier> startupChecks,
            SnapshotScrubber scrub,
            List<Runnable> tasks,
            Consumer<Throwable> onFatalError) {
        this.startupChecks = List.copyOf(startupChecks);
        this.scrub = scrub;
        this.tasks = List.copyOf(tasks);
        this.onFatalError = onFatalError;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("raftkv-upkeep"));
    }

    void start() {
        startupChecks.forEach(this::poll);
        thread.scheduleWithFixedDelay(this::runTasks, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void poll(BooleanSupplier check) {
        if (!check.getAsBoolean() && !thread.isShutdown()) {
            thread.schedule(() -> poll(check), STARTUP_POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void runTasks() {
        try {
            tasks.forEach(Runnable::run);
        } catch (RuntimeException e) {
            LOG.warn("periodic maintenance failed, will retry error={}", e.toString());
        } catch (Error error) {
            onFatalError.accept(error);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        scrub.close();
    }
}

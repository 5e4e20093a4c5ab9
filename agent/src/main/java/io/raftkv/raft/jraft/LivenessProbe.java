package io.raftkv.raft.jraft;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Something that an engine which is alive does soon after it was asked. */
final class LivenessProbe {
    final String failureMessage;
    final String thread;
    private final Executor executor;
    private final Runnable task;
    private volatile boolean completed = true;
    private boolean submitted;
    private int missedChecks;

    /**
     * @param failureMessage of its absence
     * @param thread name of the only thread of {@code executor}
     * @param task returns once there is an answer
     */
    LivenessProbe(String failureMessage, String thread, Executor executor, Runnable task) {
        this.failureMessage = failureMessage;
        this.thread = thread;
        this.executor = executor;
        this.task = task;
    }

    boolean checkOverdue(boolean idle) {
        if (completed) {
            completed = false;
            submitted = false;
            missedChecks = 0;
        } else if (idle) {
            missedChecks++;
        }
        submitted = submitted || submit();
        return missedChecks > Watchdog.MISSED_CHECKS_MAX;
    }

    private boolean submit() {
        try {
            executor.execute(() -> {
                task.run();
                completed = true;
            });
            return true;
        } catch (RejectedExecutionException full) {
            return false;
        }
    }
}

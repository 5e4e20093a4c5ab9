package io.raftkv.raft.jraft;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** A task that the watchdog submits and that a healthy engine completes promptly. */
final class LivenessProbe {
    /** A slow disk may take many seconds to store a vote, and the engine's lock is held meanwhile. */
    static final int MISSED_CHECKS_MAX = 15;

    final String failureMessage;
    final String thread;
    private final Executor executor;
    private final Runnable task;
    private volatile boolean completed = true;
    private boolean submitted;
    private int missedChecks;

    /**
     * Creates a probe.
     *
     * @param failureMessage the message to report if the probe does not complete
     * @param thread the name of the only thread of {@code executor}
     * @param task a task that returns once the engine responds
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
        return missedChecks > MISSED_CHECKS_MAX;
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

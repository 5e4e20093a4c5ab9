package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Repeats the steps of continuous backup until a stop is requested, and then makes a final upload. */
record FollowLoop(
        BackupFollower follower,
        Duration interval,
        FollowThreads threads,
        FollowRecovery recovery,
        FollowReporter reporter) {
    private static final Duration FIRST_RETRY = Duration.ofMillis(250);

    /** Returns whether the final upload succeeded. */
    boolean run() throws IOException {
        Duration retry = FIRST_RETRY;
        while (!threads.isStopping()) {
            Deadline next = Deadline.in(interval);
            try {
                prepareStep();
                follower.step();
                reporter.stepSucceeded();
                retry = FIRST_RETRY;
            } catch (IOException | UncheckedIOException | CtlException e) {
                if (threads.isStopping()) {
                    break;
                }
                if (recovery.isSetupError(e)) {
                    throw e;
                }
                reporter.stepFailed(e);
                next = Deadline.in(Collections.max(List.of(retry, follower.retryDelay())));
                retry = Collections.min(List.of(retry.multipliedBy(2), interval));
            }
            recovery.requireRecoverable();
            threads.pause(next);
        }
        return !Thread.currentThread().isInterrupted() && finalUpload();
    }

    private boolean finalUpload() {
        threads.beginFinalUpload();
        try {
            prepareStep();
            follower.flush();
            reporter.stepSucceeded();
            return true;
        } catch (IOException | UncheckedIOException | CtlException e) {
            if (!Thread.currentThread().isInterrupted()) { // the command has already reported the timeout
                reporter.taskFailed("the final upload", e);
            }
            return false;
        }
    }

    private void prepareStep() {
        reporter.stepStarted();
        if (!threads.hasJob()) {
            recovery.reopenIfDue();
        }
    }
}

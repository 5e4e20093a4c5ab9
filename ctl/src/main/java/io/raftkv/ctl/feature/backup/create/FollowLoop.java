package io.raftkv.ctl.feature.backup.create;

import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** Repeats the steps of continuous backup until a stop is requested, and then makes a final upload. */
record FollowLoop(
        BackupFollower follower,
        Duration interval,
        FollowThreads threads,
        FollowRecovery recovery,
        FollowReporter reporter,
        UnaryOperator<CtlException> explain) {

    /** Long enough for an election, in case the source node or the leader has just failed. */
    private static final Duration FINAL_RETRY_PERIOD = Duration.ofSeconds(10);

    private static final Duration FINAL_RETRY_DELAY = Duration.ofMillis(500);

    /** Returns whether the final upload succeeded. */
    boolean run() throws IOException {

        while (!threads.isStopping()) {
            Deadline next = Deadline.in(interval);
            try {
                prepareStep();
                follower.step();
                reporter.stepSucceeded();

            } catch (IOException | UncheckedIOException | CtlException e) {
                if (threads.isStopping()) {
                    break;
                }
                Exception failure = e instanceof CtlException known ? explain.apply(known) : e;
                if (recovery.isSetupError(e)) {
                    if (failure instanceof CtlException explained) {
                        throw explained;
                    }
                    throw e;
                }
                reporter.stepFailed(failure);
                next = Deadline.in(follower.retryDelayAfterFailure());
            }
            recovery.requireRecoverable();
            threads.pause(next);
        }
        return !Thread.currentThread().isInterrupted() && finalUpload();
    }

    private boolean finalUpload() {
        threads.beginFinalUpload();
        Deadline retries = Deadline.in(FINAL_RETRY_PERIOD);
        while (true) {
            try {
                prepareStep();
                follower.flush();
                reporter.stepSucceeded();
                return true;
            } catch (IOException | UncheckedIOException | CtlException e) {
                if (Thread.currentThread().isInterrupted()) {
                    return false; // the command has already reported the timeout
                }
                if (retries.isExpired() || !follower.hasChain()) {
                    reporter.taskFailed("the final upload", e);
                    return false;
                }
                retries.pause(FINAL_RETRY_DELAY);
            }
        }
    }

    private void prepareStep() {
        reporter.stepStarted();
        if (!threads.hasJob()) {
            recovery.reopenIfDue();
        }
    }
}

package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.ErrorMessages;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Decides how continuous backup recovers from failures: by waiting, by reopening the repository, or by exiting. */
final class FollowRecovery {
    /** Before the first success, these codes indicate a wrong option or credential, which waiting does not fix. */
    private static final Set<ExitCode> SETUP_ERRORS = Set.of(
            ExitCode.USAGE,
            ExitCode.NOT_FOUND,
            ExitCode.KEY_NEEDED,
            ExitCode.ACCESS_DENIED,
            ExitCode.HOST_NOT_TRUSTED,
            ExitCode.NOT_WRITABLE);

    private static final int FAILURES_BEFORE_REOPEN = 2;
    private static final int REJECTIONS_BEFORE_EXIT = 6;

    private final Runnable reopen;
    private final Function<Exception, Optional<String>> rejectedVariable;
    private boolean hasSucceeded;

    /** The failures since the last archive. A step proves nothing, because it may not have used the repository. */
    private int failures;

    private int rejections;
    private Optional<Exception> unhandled = Optional.empty();

    /** @param rejectedVariable returns the environment variable whose credential a failure has rejected, if any */
    FollowRecovery(Runnable reopen, Function<Exception, Optional<String>> rejectedVariable) {
        this.reopen = reopen;
        this.rejectedVariable = rejectedVariable;
    }

    void stepSucceeded() {
        hasSucceeded = true;
    }

    void archiveStored() {
        failures = 0;
        rejections = 0;
    }

    /** Counts the failure of a step or a background task. */
    void failed(Exception failure) {
        failures++;
        rejections = rejectedVariable.apply(failure).isPresent() ? rejections + 1 : 0;
        unhandled = Optional.of(failure);
    }

    boolean isSetupError(Exception failure) {
        return !hasSucceeded && SETUP_ERRORS.contains(CtlException.exitCodeOf(failure));
    }

    /** @throws CtlException if only a new process can get valid credentials */
    void requireRecoverable() {
        if (rejections >= REJECTIONS_BEFORE_EXIT) {
            Exception failure = unhandled.orElseThrow();
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    ErrorMessages.of(failure),
                    "a running process cannot read a new "
                            + rejectedVariable.apply(failure).orElseThrow()
                            + ": start the command again with valid credentials",
                    failure);
        }
    }

    /** Reopens the repository after each repeated failure. Call only while no transfer is running. */
    void reopenIfDue() {
        if (unhandled.isPresent() && failures >= FAILURES_BEFORE_REOPEN) {
            unhandled = Optional.empty();
            reopen.run();
        }
    }
}

package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The timeouts of a procedure, and the polling loops that apply them.
 *
 * @param start the timeout for a service to start or its node to be admitted; longer than the packaged unit allows an
 *     agent for rebuilding a large state
 * @param stop the timeout for transferring leadership and completing requests, and for a service to stop
 * @param progress the timeout for a node that makes no progress
 * @param agreement the timeout for an election, for other nodes to catch up, and for a change to reach all members
 * @param pollInterval the polling interval
 * @param isTotal whether the operator specified an overall timeout, which progress does not extend
 */
public record Timeouts(
        Duration start, Duration stop, Duration progress, Duration agreement, Duration pollInterval, boolean isTotal) {
    /** @param override the operator's override for all timeouts */
    public static Timeouts of(Optional<Duration> override) {
        return new Timeouts(
                override.orElse(Duration.ofMinutes(20)),
                override.orElse(Duration.ofMinutes(2)),
                override.orElse(Duration.ofMinutes(5)),
                override.orElse(Duration.ofMinutes(1)),
                Duration.ofMillis(200),
                override.isPresent());
    }

    /** Returns a copy in which progress extends the deadline, even if the operator specified a timeout. */
    public Timeouts extendedOnProgress() {
        return new Timeouts(start, stop, progress, agreement, pollInterval, false);
    }

    /**
     * Polls until a result is available.
     *
     * @param onTimeout supplies the exception to throw on timeout
     */
    public <T> T poll(Duration timeout, Supplier<Optional<T>> check, Supplier<CtlException> onTimeout) {
        return await(timeout, check, Optional::isPresent).orElseThrow(onTimeout);
    }

    /** Reads a value until it meets the condition or the timeout expires, and returns the last value. */
    public <T> T await(Duration timeout, Supplier<T> read, Predicate<T> condition) {
        Deadline deadline = Deadline.in(timeout);
        T value = read.get();
        while (!condition.test(value) && !deadline.isExpired()) {
            deadline.pause(pollInterval);
            value = read.get();
        }
        return value;
    }

    /**
     * Polls until no unmet condition remains.
     *
     * @param timeout the maximum time without progress
     * @param listener receives the unmet condition's description
     * @param onTimeout creates the exception to throw on timeout
     */
    public void awaitCondition(
            Duration timeout,
            Supplier<Optional<UnmetCondition>> check,
            Consumer<String> listener,
            Function<String, CtlException> onTimeout) {
        Deadline deadline = Deadline.in(timeout);
        long reached = Long.MIN_VALUE;
        while (true) {
            Optional<UnmetCondition> unmet = check.get();
            if (unmet.isEmpty()) {
                return;
            }
            if (unmet.get().reached() > reached) {
                deadline = isTotal && reached > Long.MIN_VALUE ? deadline : Deadline.in(timeout);
                reached = unmet.get().reached();
            }
            listener.accept(unmet.get().description());
            if (deadline.isExpired()) {
                throw onTimeout.apply(unmet.get().description());
            }
            deadline.pause(pollInterval);
        }
    }
}

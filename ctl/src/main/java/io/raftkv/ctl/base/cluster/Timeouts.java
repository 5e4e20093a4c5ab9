package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * How long a procedure waits for what, and the one way in which it waits: it looks again and again.
 *
 * @param start for a service to run, or its node to be let in: longer than the packages' unit gives an agent that rebuilds
 *     a large state
 * @param stop for leadership to go and requests to be answered, and for a service to be down
 * @param progress for a node that gets no further
 * @param agreement for an election, for others to catch up, and for all members to know of a change
 * @param look between two looks
 * @param isTotal whether progress gives no more time, because the operator has given one for all of it
 */
public record Timeouts(
        Duration start, Duration stop, Duration progress, Duration agreement, Duration look, boolean isTotal) {
    /** @param override by the operator for any of them */
    public static Timeouts of(Optional<Duration> override) {
        return new Timeouts(
                override.orElse(Duration.ofMinutes(20)),
                override.orElse(Duration.ofMinutes(2)),
                override.orElse(Duration.ofMinutes(5)),
                override.orElse(Duration.ofMinutes(1)),
                Duration.ofMillis(200),
                override.isPresent());
    }

    /** The same, also with a time from the operator, as long as what is waited for gets on. */
    public Timeouts extendedOnProgress() {
        return new Timeouts(start, stop, progress, agreement, look, false);
    }

    /** @param onTimeout says what is wrong when there is no answer in that time */
    public <T> T poll(Duration timeout, Supplier<Optional<T>> check, Supplier<CtlException> onTimeout) {
        Deadline deadline = Deadline.in(timeout);
        while (true) {
            Optional<T> poll = check.get();
            if (poll.isPresent()) {
                return poll.get();
            }
            if (deadline.isExpired()) {
                throw onTimeout.get();
            }
            deadline.pause(look);
        }
    }

    /**
     * Returns when nothing is missing.
     *
     * @param timeout without any progress
     * @param listener hears what is missing
     * @param onTimeout says what is wrong when that does not pass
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
            listener.accept(unmet.get().words());
            if (deadline.isExpired()) {
                throw onTimeout.apply(unmet.get().words());
            }
            deadline.pause(look);
        }
    }
}

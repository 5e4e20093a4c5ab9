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
    /** @param given by the operator for any of them */
    public static Timeouts of(Optional<Duration> given) {
        return new Timeouts(
                given.orElse(Duration.ofMinutes(20)),
                given.orElse(Duration.ofMinutes(2)),
                given.orElse(Duration.ofMinutes(5)),
                given.orElse(Duration.ofMinutes(1)),
                Duration.ofMillis(200),
                given.isPresent());
    }

    /** The same, also with a time from the operator, as long as what is waited for gets on. */
    public Timeouts renewed() {
        return new Timeouts(start, stop, progress, agreement, look, false);
    }

    /** @param late says what is wrong when there is no answer in that time */
    public <T> T answer(Duration time, Supplier<Optional<T>> question, Supplier<CtlException> late) {
        Deadline deadline = Deadline.in(time);
        while (true) {
            Optional<T> answer = question.get();
            if (answer.isPresent()) {
                return answer.get();
            }
            if (deadline.isOver()) {
                throw late.get();
            }
            deadline.pause(look);
        }
    }

    /**
     * Returns when nothing is missing.
     *
     * @param time without any progress
     * @param listener hears what is missing
     * @param late says what is wrong when that does not pass
     */
    public void until(
            Duration time,
            Supplier<Optional<UnmetCondition>> question,
            Consumer<String> listener,
            Function<String, CtlException> late) {
        Deadline deadline = Deadline.in(time);
        long reached = Long.MIN_VALUE;
        while (true) {
            Optional<UnmetCondition> missing = question.get();
            if (missing.isEmpty()) {
                return;
            }
            if (missing.get().reached() > reached) {
                deadline = isTotal && reached > Long.MIN_VALUE ? deadline : Deadline.in(time);
                reached = missing.get().reached();
            }
            listener.accept(missing.get().words());
            if (deadline.isOver()) {
                throw late.apply(missing.get().words());
            }
            deadline.pause(look);
        }
    }
}

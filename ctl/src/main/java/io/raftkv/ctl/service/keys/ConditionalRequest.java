package io.raftkv.ctl.service.keys;

import io.raftkv.api.ErrorCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A request that is repeated if an election interrupts it. The writes' conditions keep it from taking effect twice. A
 * move is not repeated, because its next write needs the revision from the lost response.
 */
record ConditionalRequest(AgentClient cluster, List<KeyWrite> writes, Runnable request) {
    private static final int ATTEMPTS_MAX = 5;
    private static final Duration BACKOFF = Duration.ofMillis(250);

    /** Returns false if a key has changed, so that nothing was written. */
    boolean send() {
        boolean moves = writes.stream().anyMatch(write -> write.counterpart().isPresent());
        Optional<CtlException> unknownOutcome = Optional.empty();
        for (int attempt = 1; ; attempt++) {
            try {
                request.run();
                return true;
            } catch (CtlException e) {
                ErrorCode code = e instanceof AgentException error ? error.errorCode() : null;
                if (code == ErrorCode.CONDITION_FAILED && (unknownOutcome.isEmpty() || isApplied())) {
                    return unknownOutcome.isPresent();
                }
                if (code == ErrorCode.OUTCOME_UNKNOWN) {
                    unknownOutcome = Optional.of(e);
                }
                boolean election = code == ErrorCode.OUTCOME_UNKNOWN || code == ErrorCode.NO_LEADER;
                if (!election || moves || attempt == ATTEMPTS_MAX) {
                    throw unknownOutcome.orElse(e);
                }
                Deadline.in(BACKOFF).pause(BACKOFF);
            }
        }
    }

    private boolean isApplied() {
        return BestEffort.get(() -> writes.stream().allMatch(this::isApplied)).orElse(false);
    }

    private boolean isApplied(KeyWrite write) {
        Optional<KeyRecord> live = new AgentKeyState(cluster).get(write.record().key());
        Optional<KeyRecord> wanted = write.deletes() ? Optional.empty() : Optional.of(write.record());
        return new KeyPair(live, wanted).difference().isEmpty();
    }
}

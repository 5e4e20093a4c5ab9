package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.limit.LimitLog;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs sessions and expiry on a real state machine. Entries commit immediately, and the test advances the clock. */
public final class SteppedExpiry implements LeaderOperations {
    final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    long nanos;
    long term = 1;
    final ExpiryTracker expiryState = new ExpiryTracker(state, () -> nanos);
    final ExpiryScheduler expiry = new ExpiryScheduler(expiryState, this, () -> nanos);
    public final RaftSessionService service = new RaftSessionService(
            expiryState, this, expiry, state, client -> Runnable::run, new LimitLog(System::nanoTime));
    final List<CommandGroup> log = new ArrayList<>();

    public Optional<ApiException> refusal = Optional.empty();
    boolean majority = true;
    /** Whether proposals fail with an unknown outcome, and are never committed. */
    boolean losesProposals;

    /** Proposals are rejected once the log has this many entries. */
    int logSizeMax = Integer.MAX_VALUE;

    public SteppedExpiry() {
        expiryState.updateLeadership(() -> term);
    }

    /** Advances the clock, and runs the expiry checks that become due. */
    void pass(Duration time) {
        long until = nanos + time.toNanos();
        while (nanos < until) {
            nanos = Math.min(
                    until,
                    nanos
                            + (expiryState.needsExpiryChecks()
                                    ? expiry.runOnce()
                                    : ExpiryScheduler.CHECK_INTERVAL_NANOS));
        }
    }

    /** Advances the clock without running any checks, as if the process were paused. */
    void hang(Duration time) {
        nanos += time.toNanos();
    }

    /** Simulates a period without a leader, followed by a new leader that has only the replicated state. */
    void electAfter(Duration leaderless) {
        expiryState.updateLeadership(() -> 0);
        hang(leaderless);
        expiryState.load(state);
        term++;
        expiryState.updateLeadership(() -> term);
    }

    @Override
    public Optional<ApiException> rejection() {
        return refusal;
    }

    @Override
    public Optional<ApiException> diskSpaceError() {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<?> confirmLeadership(long wanted) {
        return majority && wanted == term
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new ApiException(ErrorCode.NO_LEADER, "no majority"));
    }

    @Override
    public synchronized CompletableFuture<CommandResult> submit(Command command) {
        if (log.size() >= logSizeMax) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.NO_LEADER, "nothing was written"));
        }
        if (losesProposals) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.OUTCOME_UNKNOWN, "lost"));
        }
        ClockReading clock = CommandGroup.needClock(List.of(command)) ? expiryState.reading() : null;
        log.add(new CommandGroup(0, clock, List.of(command)));
        KvStateMachine.AppliedEntry applied = machine.apply(new LogPosition(term, log.size()), log.get(log.size() - 1));
        applied.changes().forEach((key, value) -> {
            if (key.space() == KeyNamespace.SYSTEM) {
                expiryState.onApplied(key.key(), value);
            }
        });
        return CompletableFuture.completedFuture(applied.results().get(0));
    }
}

package io.raftkv.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how concurrent callers share rounds of one expensive operation, such as ReadIndex. A coalescer's {@code join()}
 * does not block: it returns a future for the result of a round that starts after the call.
 */
final class RequestCoalescerTest {
    private final List<CompletableFuture<Integer>> rounds = new CopyOnWriteArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private final RequestCoalescer<Integer> shared = new RequestCoalescer<>(this::startRound, 100);

    private CompletableFuture<Integer> startRound() {
        rounds.add(new CompletableFuture<>());
        return rounds.get(rounds.size() - 1);
    }

    @Test
    void shouldCoalesceWaitingCallersIntoNextRound() {
        CompletableFuture<Integer> first = shared.join();
        List<CompletableFuture<Integer>> later =
                IntStream.range(0, 64).mapToObj(i -> shared.join()).toList();

        rounds.get(0).complete(1);
        assertThat(first).isCompletedWithValue(1);
        assertThat(later).noneMatch(CompletableFuture::isDone);
        rounds.get(1).complete(2);

        assertThat(later).allMatch(caller -> caller.join() == 2);
        assertThat(rounds).hasSize(2);
    }

    @Test
    void shouldNeverUseRoundStartedBeforeTheCall() {
        shared.join();
        CompletableFuture<Integer> late = shared.join();

        rounds.get(0).complete(1);

        assertThat(late).isNotDone();
    }

    @Test
    void shouldFailOnlyCallersOfFailedRound() {
        CompletableFuture<Integer> first = shared.join();
        CompletableFuture<Integer> second = shared.join();

        rounds.get(0).completeExceptionally(new IllegalStateException("no leader"));
        rounds.get(1).complete(2);

        assertThat(Await.failure(first)).hasMessage("no leader");
        assertThat(second).isCompletedWithValue(2);
    }

    @Test
    void shouldRejectCallersAboveLimit() {
        RequestCoalescer<Integer> small = new RequestCoalescer<>(this::startRound, 2);
        // The first caller starts a round, and the next two reach the limit of waiting callers.
        small.join();
        small.join();
        small.join();

        assertThat(((ProposalRejectedException) Await.failure(small.join())).reason())
                .isEqualTo(ProposalRejectionReason.OVERLOADED);
    }

    @Test
    void shouldContinueAfterOperationThrows() {
        RequestCoalescer<Integer> throwing = new RequestCoalescer<>(
                () -> {
                    throw new IllegalStateException("stopped");
                },
                2);

        assertThat(Await.failure(throwing.join())).hasMessage("stopped");
        assertThat(Await.failure(throwing.join())).hasMessage("stopped");
    }

    @Test
    void shouldNotBlockLaterCallersOnStuckRound() {
        RequestCoalescer<Integer> overlapping =
                new RequestCoalescer<>(this::startRound, 100, Duration.ofMillis(20), 8, nanos::get);
        CompletableFuture<Integer> stuck = overlapping.join();
        CompletableFuture<Integer> late = overlapping.join();
        nanos.addAndGet(Duration.ofMillis(20).toNanos());

        Await.until("a second round begins", () -> rounds.size() == 2);
        assertThat(late).isNotDone();
        rounds.get(1).complete(2);

        assertThat(late).isCompletedWithValue(2);
        assertThat(stuck).isNotDone();
        rounds.get(0).complete(1);
        assertThat(stuck).isCompletedWithValue(1);
        overlapping.join();
        assertThat(rounds).hasSize(3);
    }

    @Test
    void shouldPipelineALimitedNumberOfRoundsAtIntervals() {
        RequestCoalescer<Integer> pipelined =
                new RequestCoalescer<>(this::startRound, 100, Duration.ofHours(1), 8, nanos::get);
        List<CompletableFuture<Integer>> callers = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            callers.add(pipelined.join());
            nanos.addAndGet(RequestCoalescer.PIPELINE_INTERVAL_NANOS / 2);
        }
        assertThat(rounds).hasSize(RequestCoalescer.PIPELINE_DEPTH);

        for (int round = 0; round < rounds.size(); round++) {
            rounds.get(round).complete(round);
        }

        // Every second caller starts a round, until four are running. The last three callers share a fifth round.
        assertThat(callers).map(caller -> caller.getNow(-1)).containsExactly(0, 1, 1, 2, 2, 3, 3, 4, 4, 4);
    }

    @Test
    void shouldLimitConcurrentRounds() {
        RequestCoalescer<Integer> overlapping =
                new RequestCoalescer<>(this::startRound, 100, Duration.ofMillis(1), 2, System::nanoTime);
        overlapping.join();
        overlapping.join();
        Await.until("a second round begins", () -> rounds.size() == 2);
        CompletableFuture<Integer> third = overlapping.join();
        CompletableFuture<Integer> fourth = overlapping.join();
        assertThat(rounds).hasSize(2);

        rounds.get(0).complete(1);

        assertThat(rounds).hasSize(3);
        rounds.get(2).complete(3);
        assertThat(third).isCompletedWithValue(3);
        assertThat(fourth).isCompletedWithValue(3);
    }
}

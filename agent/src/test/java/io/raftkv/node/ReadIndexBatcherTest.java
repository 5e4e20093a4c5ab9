package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how concurrent reads share a ReadIndex round. {@code join} requests a round, which starts once the minimum
 * interval has passed or a full batch is waiting. Most fake rounds return their sequence number.
 */
final class ReadIndexBatcherTest {
    private final AtomicLong startedRounds = new AtomicLong();

    private ReadIndexBatcher rounds(Duration minInterval) {
        return new ReadIndexBatcher(
                () -> CompletableFuture.completedFuture(startedRounds.incrementAndGet()), minInterval.toNanos());
    }

    @Test
    void shouldCoalesceCallersThatArriveRightAfterRound() {
        ReadIndexBatcher rounds = rounds(Duration.ofMinutes(1));

        assertThat(rounds.join()).isCompletedWithValue(1L);
        List<CompletableFuture<Long>> waiting = Stream.generate(rounds::join)
                .limit(ReadIndexBatcher.BATCH_SIZE - 1)
                .toList();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);

        assertThat(rounds.join()).isCompletedWithValue(2L);
        assertThat(waiting).allMatch(caller -> caller.join() == 2);
    }

    @Test
    void shouldStartFreshRoundForSingleCaller() {
        ReadIndexBatcher rounds = rounds(Duration.ofMillis(2));

        for (long round = 1; round <= 5; round++) {
            assertThat(rounds.join()).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(round);
        }
    }

    /** A round returns the commit index at its start, so an earlier round would miss an acknowledged write. */
    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void shouldSeeWritesAcknowledgedWhileEarlierRoundsAreInFlight(int intervalMinutes) {
        AtomicLong commitIndex = new AtomicLong();
        List<Runnable> responses = new ArrayList<>();
        ReadIndexBatcher rounds = new ReadIndexBatcher(
                () -> {
                    long atStart = commitIndex.get();
                    return CompletableFuture.supplyAsync(() -> atStart, responses::add);
                },
                Duration.ofMinutes(intervalMinutes).toNanos());
        Map<Long, CompletableFuture<Long>> readAfterWrite = new HashMap<>();

        // One immediate round and two full batches leave no read waiting for the timer.
        for (int read = 0; read < 1 + 2 * ReadIndexBatcher.BATCH_SIZE; read++) {
            readAfterWrite.put(commitIndex.incrementAndGet(), rounds.join());
        }
        responses.forEach(Runnable::run);

        assertThat(readAfterWrite)
                .allSatisfy((write, read) -> assertThat(read).isCompletedWithValueMatching(index -> index >= write));
    }

    @Test
    void shouldNotShareRoundThatIsJustStarting() {
        AtomicReference<ReadIndexBatcher> rounds = new AtomicReference<>();
        List<CompletableFuture<Long>> lateReads = new ArrayList<>();
        rounds.set(new ReadIndexBatcher(
                () -> {
                    long round = startedRounds.incrementAndGet();
                    if (round == 1) {
                        lateReads.add(rounds.get().join());
                    }
                    return CompletableFuture.completedFuture(round);
                },
                0));

        assertThat(rounds.get().join()).isCompletedWithValue(1L);
        assertThat(lateReads.get(0)).isCompletedWithValue(2L);
    }
}

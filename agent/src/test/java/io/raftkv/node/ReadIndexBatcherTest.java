package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReadIndexBatcherTest {
    private final AtomicLong begun = new AtomicLong();

    private ReadIndexBatcher rounds(Duration apart) {
        return new ReadIndexBatcher(() -> CompletableFuture.completedFuture(begun.incrementAndGet()), apart.toNanos());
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
}

package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests that a replica's staleness is the time since its last successful ReadIndex round began. */
final class StalenessMeterTest {
    private CompletableFuture<Long> round = new CompletableFuture<>();
    private long nanos;
    private final StalenessMeter meter = new StalenessMeter(() -> round, () -> nanos);

    @Test
    void shouldMeasureFromStartOfLastSuccessfulRound() {
        meter.probe();
        nanos = 10;
        assertThat(meter.age()).isEmpty();
        round.complete(1L);
        assertThat(meter.age()).contains(Duration.ofNanos(10));

        round = CompletableFuture.failedFuture(new TimeoutException());
        meter.probe();
        nanos = 30;
        assertThat(meter.age()).contains(Duration.ofNanos(30));

        round = CompletableFuture.completedFuture(2L);
        meter.probe();
        assertThat(meter.age()).contains(Duration.ZERO);
    }
}

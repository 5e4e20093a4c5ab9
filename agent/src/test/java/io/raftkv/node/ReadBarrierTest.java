package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/**
 * Tests the wait that precedes a linearizable read. The fake engine's {@code confirmation} is the result of its next
 * ReadIndex round.
 */
final class ReadBarrierTest {
    private final FakeBackupEngine engine = new FakeBackupEngine(10, () -> {});

    @Test
    void shouldRetryWhenEngineTimesOutBeforeRequestDeadline() {
        engine.confirmation = CompletableFuture.failedFuture(new TimeoutException("the engine's own limit"));
        CompletableFuture<Long> read = new ReadBarrier(engine, Duration.ofMinutes(1)).await();

        engine.confirmation = CompletableFuture.completedFuture(11L);
        assertThat(read.join()).isEqualTo(11);
    }

    @Test
    void shouldReportTimeoutInsteadOfNoLeader() {
        engine.confirmation = CompletableFuture.failedFuture(new TimeoutException("the engine's own limit"));
        assertThatThrownBy(new ReadBarrier(engine, Duration.ofMillis(100)).await()::get)
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void shouldNotWaitWithoutALeader() {
        engine.confirmation = CompletableFuture.failedFuture(
                new ProposalRejectedException(ProposalRejectionReason.NOT_LEADER, "no leader"));
        assertThatThrownBy(new ReadBarrier(engine, Duration.ofMinutes(1)).await()::get)
                .hasCauseInstanceOf(ProposalRejectedException.class);
    }
}

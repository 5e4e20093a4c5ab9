package io.raftkv.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class CoarseTimeoutsTest {
    @Test
    void shouldFailOnlyTheFutureWhoseTimeoutHasPassed() {
        CompletableFuture<String> late = CoarseTimeouts.failAfter(Duration.ofHours(1), new CompletableFuture<>());
        CompletableFuture<String> early = CoarseTimeouts.failAfter(Duration.ofMillis(120), new CompletableFuture<>());

        assertThatThrownBy(() -> early.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(TimeoutException.class);
        assertThat(late.complete("in time")).isTrue();
    }
}

package io.raftkv.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * The policy requires 10,000 operations, and an interval of 30 seconds plus this node's offset of 3 seconds. The
 * arguments of {@code isDue} are the operations and the time since the last snapshot, and that snapshot's duration.
 */
final class SnapshotPolicyTest {
    private final SnapshotPolicy policy = new SnapshotPolicy(10_000, Duration.ofSeconds(30), Duration.ofSeconds(3));

    @Test
    void shouldWaitForEnoughOperations() {
        assertThat(policy.isDue(9_999, Duration.ofHours(1), Duration.ZERO)).isFalse();
        assertThat(policy.isDue(10_000, Duration.ofHours(1), Duration.ZERO)).isTrue();
    }

    @Test
    void shouldHonorIntervalAndPerNodeOffset() {
        assertThat(policy.isDue(10_000, Duration.ofMillis(32_999), Duration.ZERO))
                .isFalse();
        assertThat(policy.isDue(10_000, Duration.ofSeconds(33), Duration.ZERO)).isTrue();
    }

    @Test
    void shouldSpendNoMoreThanATenthOfTheTimeOnSnapshots() {
        assertThat(policy.isDue(10_000, Duration.ofSeconds(100), Duration.ofSeconds(10)))
                .isFalse();
        assertThat(policy.isDue(10_000, Duration.ofSeconds(103), Duration.ofSeconds(10)))
                .isTrue();
    }
}

package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.main.NextStart.Share;
import org.junit.jupiter.api.Test;

/** A faster start is never bought with what the node that serves now needs. */
final class NextStartTest {
    private static final long GIB = 1L << 30;

    @Test
    void shouldRehearseOnlyWhereTheNodeLosesNothing() throws Exception {
        assertThat(new Share(4 * GIB, 2, 2).hasRoomBeside(2 * GIB)).isTrue();
        assertThat(new Share(GIB, 2, 2).hasRoomBeside(GIB / 2))
                .as("a service with MemoryMax=1G")
                .isFalse();
        assertThat(new Share(4 * GIB, 1, 2).hasRoomBeside(2 * GIB))
                .as("a service with CPUQuota=100%")
                .isFalse();
        assertThat(Share.own().machineProcessors())
                .isGreaterThanOrEqualTo(Runtime.getRuntime().availableProcessors());
    }
}

package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.option.RaftOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JraftOptionsFactoryTest {
    /** Without a limit, the entries that a member receives while it catches up can fill its heap. */
    @Test
    void shouldBoundMemoryOfUnappliedEntries() {
        RaftOptions options = new RaftOptions();
        JraftOptionsFactory.tune(options, 1000);
        assertThat(options.getMaxLogsInMemoryBytes())
                .isBetween(1L, Runtime.getRuntime().maxMemory() / 2);
    }

    /** SOFAJRaft limits only the number of unacknowledged messages per follower, regardless of their size. */
    @ParameterizedTest
    @CsvSource({"1, 256", "1, 1024", "64, 1024", "64, 4096"})
    void shouldNotLetOneFollowerExhaustLeaderHeap(long entryMebibytes, long heapMebibytes) {
        int messages = JraftOptionsFactory.maxInFlightMessages(entryMebibytes << 20, heapMebibytes << 20);

        assertThat(messages).isPositive();
        assertThat(messages * entryMebibytes).isLessThan(heapMebibytes / 4);
    }
}

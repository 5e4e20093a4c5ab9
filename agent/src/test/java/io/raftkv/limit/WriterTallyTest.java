package io.raftkv.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.usage.ClientUsage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class WriterTallyTest {
    private final AtomicLong nanos = new AtomicLong();
    private final WriterTally tally = new WriterTally(nanos::get);

    @Test
    void shouldFindAWriterOfSmallValuesAmongMoreClientsThanItTracks() {
        for (int i = 0; i < 20 * WriterTally.CLIENTS_MAX; i++) {
            tally.add(Client.ofToken("once" + i), 100);
            tally.add(Client.ofConnection("192.0.2.1", i), 10);
        }

        ClientUsage heaviest = tally.heaviest().get(0);
        assertThat(heaviest.address()).isEqualTo("192.0.2.1");
        // The address wrote 200 * CLIENTS_MAX bytes over many connections, and the tally reports a lower bound.
        assertThat(heaviest.amount()).isBetween(180L * WriterTally.CLIENTS_MAX, 200L * WriterTally.CLIENTS_MAX);
    }

    @Test
    void shouldReportAWriteForAtLeastOnePeriodAndAtMostTwo() {
        tally.add(Client.ofToken("batch\u001b"), 7);

        nanos.set(2 * WriterTally.PERIOD.toNanos() - 1);
        assertThat(tally.heaviest()).containsExactly(new ClientUsage("batch?", null, 7));
        nanos.incrementAndGet();
        assertThat(tally.heaviest()).isEmpty();
        assertThat(tally.coverage()).isEqualTo(WriterTally.PERIOD);
    }
}

package io.raftkv.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.usage.ClientUsage;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.api.usage.ReachedLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests a limit of 80 with a reserve of 10, from which a client may hold only as much as it leaves free. */
final class SharedLimitTest {
    private static final Client HEAVY = Client.ofToken("heavy");
    private static final Client OTHER = Client.ofToken("other");

    private final AtomicLong nanos = new AtomicLong();
    private final LimitLog log = new LimitLog(nanos::get);
    private final SharedLimit limit = new SharedLimit(LimitKind.WATCHES, 80, 10, "too many", log);
    private final List<String> served = new ArrayList<>();

    @Test
    void shouldGiveOneClientTheWholeLimitAndEachFurtherClientHalfOfTheFreeReserve() {
        assertThat(acquireUntilRejected(HEAVY)).isEqualTo(80);
        assertThat(acquireUntilRejected(OTHER)).isEqualTo(5);
        // A client's control requests count as a separate client.
        assertThat(acquireUntilRejected(HEAVY.forControl())).isEqualTo(3);
    }

    @Test
    void shouldServeWaitingClientsInTurn() {
        Permit all = limit.permitFor(HEAVY);
        assertThat(all.tryGrowTo(80)).isTrue();
        Permit first = requestWholeLimit(HEAVY, "first");
        requestWholeLimit(HEAVY, "second");
        Permit other = requestWholeLimit(OTHER, "other");
        assertThat(served).isEmpty();

        all.close();
        first.close();
        other.close();

        assertThat(served).containsExactly("first", "other", "second");
    }

    @Test
    void shouldGrantNothingToAClosedPermit() {
        Permit running = requestWholeLimit(HEAVY, "running");
        Permit canceled = requestWholeLimit(HEAVY, "canceled");

        canceled.close();
        running.close();

        assertThat(served).containsExactly("running");
        assertThat(canceled.tryGrowTo(1)).isFalse();
        assertThat(acquireUntilRejected(HEAVY)).isEqualTo(80);
    }

    @Test
    void shouldReportTheHeaviestAddressInsteadOfTheRejectedClientForFiveMinutes() {
        for (int port = 1; port <= 3; port++) {
            assertThat(limit.permitFor(Client.ofConnection("192.0.2.1", port)).tryGrowTo(17))
                    .isTrue();
        }
        acquireUntilRejected(OTHER);

        assertThat(limit.permitFor(OTHER).reject().code()).isEqualTo(ErrorCode.OVERLOADED);

        nanos.addAndGet(LimitLog.RETENTION.toNanos());
        assertThat(log.recent())
                .containsExactly(
                        new ReachedLimit("watches", 80, 1, 0, 300_000, new ClientUsage(null, "192.0.2.1", 51)));
        nanos.incrementAndGet();
        assertThat(log.recent()).isEmpty();
    }

    @Test
    void shouldNeitherExceedTheReserveNorLoseCapacityInRandomHistories() {
        Random random = new Random(1);
        List<Permit> open = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            while (open.size() < 30) {
                open.add(limit.permitFor(Client.ofToken("client" + random.nextInt(8))));
            }
            Permit permit = open.get(random.nextInt(open.size()));
            switch (permit.onGranted == null ? random.nextInt(4) : 3) {
                case 0 -> permit.tryGrowTo(random.nextInt(20));
                case 1 -> permit.shrinkTo(random.nextInt(20));
                case 2 -> permit.await(1 + random.nextInt(20), () -> {});
                default -> {
                    permit.close();
                    open.remove(permit);
                }
            }
            assertThat(open.stream().mapToLong(each -> each.amount).sum()).isLessThanOrEqualTo(90);
        }
        open.forEach(Permit::close);

        assertThat(acquireUntilRejected(HEAVY)).isEqualTo(80);
    }

    private Permit requestWholeLimit(Client client, String name) {
        Permit permit = limit.permitFor(client);
        permit.await(80, () -> served.add(name));
        return permit;
    }

    private int acquireUntilRejected(Client client) {
        int taken = 0;
        while (limit.permitFor(client).tryGrowTo(1)) {
            taken++;
        }
        return taken;
    }
}

package io.raftkv.limit;

import io.raftkv.api.usage.ClientUsage;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Finds the clients that have written the most bytes in the current and the previous period. With too many clients, the
 * median count is subtracted from all counts (a Misra-Gries summary), so the results are lower bounds. Thread-safe.
 */
public final class WriterTally {
    static final Duration PERIOD = Duration.ofHours(6);
    static final int CLIENTS_MAX = 512;
    private static final int REPORTED_MAX = 10;

    private final LongSupplier nanoClock;
    private final long startNanos;
    private long period;
    private Map<Client, Long> previous = Map.of();
    private Map<Client, Long> current = new HashMap<>();

    public WriterTally(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    public synchronized void add(Client client, long bytes) {
        advance();
        current.merge(client.owner(), bytes, Long::sum);
        if (current.size() > CLIENTS_MAX) {
            long median = current.values().stream().sorted().toList().get(CLIENTS_MAX / 2);
            current.values().removeIf(count -> count <= median);
            current.replaceAll((writer, count) -> count - median);
        }
    }

    public synchronized List<ClientUsage> heaviest() {
        advance();
        Map<Client, Long> both = new HashMap<>(previous);
        current.forEach((client, bytes) -> both.merge(client, bytes, Long::sum));
        return both.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(REPORTED_MAX)
                .map(writer -> writer.getKey().using(writer.getValue()))
                .toList();
    }

    /** Returns the time that {@link #heaviest} covers. */
    public synchronized Duration coverage() {
        advance();
        return Duration.ofNanos(nanoClock.getAsLong() - startNanos).minus(PERIOD.multipliedBy(Math.max(0, period - 1)));
    }

    private void advance() {
        long now = (nanoClock.getAsLong() - startNanos) / PERIOD.toNanos();
        if (now != period) {
            previous = now == period + 1 ? current : Map.of();
            current = new HashMap<>();
            period = now;
        }
    }
}

package io.raftkv.limit;

import io.raftkv.api.usage.ClientUsage;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.api.usage.ReachedLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Records the limits that a node has recently reached, for {@code raftkvctl doctor}. Thread-safe. */
public final class LimitLog {
    public static final Duration RETENTION = Duration.ofMinutes(5);

    /** Finding the top client may visit every client, which would be too slow for each rejection. */
    private static final Duration RANKING_INTERVAL = Duration.ofMillis(100);

    private final LongSupplier nanoClock;
    private final Map<LimitKind, Episode> episodes = new EnumMap<>(LimitKind.class);

    private static final class Episode {
        long max;
        long rejected;
        long delayed;
        long lastNanos;
        long rankedNanos;
        ClientUsage topClient;
    }

    public LimitLog(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    public synchronized void recordRejection(LimitKind kind, long max, Supplier<ClientUsage> topClient) {
        update(kind, max, topClient).rejected++;
    }

    synchronized void recordDelay(LimitKind kind, long max, Supplier<ClientUsage> topClient) {
        update(kind, max, topClient).delayed++;
    }

    public synchronized List<ReachedLimit> recent() {
        long now = nanoClock.getAsLong();
        removeExpired(now);
        List<ReachedLimit> reached = new ArrayList<>();
        episodes.forEach((kind, episode) -> reached.add(new ReachedLimit(
                kind.label(),
                episode.max,
                episode.rejected,
                episode.delayed,
                TimeUnit.NANOSECONDS.toMillis(now - episode.lastNanos),
                episode.topClient)));
        return reached;
    }

    private Episode update(LimitKind kind, long max, Supplier<ClientUsage> topClient) {
        long now = nanoClock.getAsLong();
        removeExpired(now);
        Episode episode = episodes.computeIfAbsent(kind, first -> new Episode());
        episode.lastNanos = now;
        if (episode.topClient == null || now - episode.rankedNanos >= RANKING_INTERVAL.toNanos()) {
            episode.max = max;
            episode.topClient = topClient.get();
            episode.rankedNanos = now;
        }
        return episode;
    }

    private void removeExpired(long nowNanos) {
        episodes.values().removeIf(episode -> nowNanos - episode.lastNanos > RETENTION.toNanos());
    }
}

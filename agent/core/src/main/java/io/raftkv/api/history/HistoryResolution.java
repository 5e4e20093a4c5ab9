package io.raftkv.api.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** How long the time of one {@link HistorySample} is, and for how long samples of that length are kept. */
public enum HistoryResolution {
    MINUTE(Duration.ofMinutes(1), Duration.ofDays(8)),
    HOUR(Duration.ofHours(1), Duration.ofDays(730));

    private final long seconds;
    private final long retentionSeconds;

    HistoryResolution(Duration length, Duration retention) {
        this.seconds = length.toSeconds();
        this.retentionSeconds = retention.toSeconds();
    }

    public Duration length() {
        return Duration.ofSeconds(seconds);
    }

    public Duration retention() {
        return Duration.ofSeconds(retentionSeconds);
    }

    /** The start of the minute or hour that {@code time} is in. */
    public Instant startOf(Instant time) {
        return Instant.ofEpochSecond(Math.floorDiv(time.getEpochSecond(), seconds) * seconds);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

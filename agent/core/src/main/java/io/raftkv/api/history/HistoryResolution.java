package io.raftkv.api.history;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/** The interval that one {@link HistorySample} covers, and the retention period for samples of that interval. */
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

    /** Returns the start of the minute or hour that contains {@code time}. */
    public Instant startOf(Instant time) {
        return Instant.ofEpochSecond(Math.floorDiv(time.getEpochSecond(), seconds) * seconds);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

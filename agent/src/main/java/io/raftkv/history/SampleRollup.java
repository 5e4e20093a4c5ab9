package io.raftkv.history;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/** Keeps the samples of the present minute and hour. An agent that starts again within them adds to what they hold. */
final class SampleRollup {
    private final HistoryFile past;
    /** What the minute and the hour held at {@link #begun}. */
    private final Map<HistoryResolution, HistorySample> before = new EnumMap<>(HistoryResolution.class);

    private Instant minute;
    private MetricsReading begun;

    SampleRollup(HistoryFile past, Instant now, MetricsReading reading) throws IOException {
        this.past = past;
        begin(now, reading);
    }

    /** Also if the clock was set back. */
    boolean isOver(Instant now) {
        return !HistoryResolution.MINUTE.startOf(now).equals(minute);
    }

    /** May be called at any time, and as often as one likes: each call replaces what the last one wrote of its minute. */
    void write(Instant now, MetricsReading reading) throws IOException {
        try {
            for (HistoryResolution step : HistoryResolution.values()) {
                HistorySample sample = reading.since(begun, step.startOf(minute));
                past.put(step, before.containsKey(step) ? before.get(step).and(sample) : sample);
            }
        } finally {
            if (isOver(now)) {
                begin(now, reading);
            }
        }
    }

    private void begin(Instant now, MetricsReading reading) throws IOException {
        minute = HistoryResolution.MINUTE.startOf(now);
        begun = reading;
        before.clear();
        for (HistoryResolution step : HistoryResolution.values()) {
            past.get(step, minute).ifPresent(sample -> before.put(step, sample));
        }
    }
}

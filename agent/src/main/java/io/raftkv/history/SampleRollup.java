package io.raftkv.history;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/** Keeps the samples of the present minute and hour. An agent that starts again within them adds to what they hold. */
final class SampleRollup {
    private final HistoryFile historyFile;
    /** What the minute and the hour held at {@link #startReading}. */
    private final Map<HistoryResolution, HistorySample> baseSamples = new EnumMap<>(HistoryResolution.class);

    private Instant minute;
    private MetricsReading startReading;

    SampleRollup(HistoryFile historyFile, Instant now, MetricsReading reading) throws IOException {
        this.historyFile = historyFile;
        startMinute(now, reading);
    }

    /** Also if the clock was set back. */
    boolean isMinuteOver(Instant now) {
        return !HistoryResolution.MINUTE.startOf(now).equals(minute);
    }

    /** May be called at any time, and as often as one likes: each call replaces what the last one wrote of its minute. */
    void write(Instant now, MetricsReading reading) throws IOException {
        try {
            for (HistoryResolution historyResolution : HistoryResolution.values()) {
                HistorySample sample = reading.since(startReading, historyResolution.startOf(minute));
                historyFile.put(
                        historyResolution,
                        baseSamples.containsKey(historyResolution)
                                ? baseSamples.get(historyResolution).merge(sample)
                                : sample);
            }
        } finally {
            if (isMinuteOver(now)) {
                startMinute(now, reading);
            }
        }
    }

    private void startMinute(Instant now, MetricsReading reading) throws IOException {
        minute = HistoryResolution.MINUTE.startOf(now);
        startReading = reading;
        baseSamples.clear();
        for (HistoryResolution historyResolution : HistoryResolution.values()) {
            historyFile.get(historyResolution, minute).ifPresent(sample -> baseSamples.put(historyResolution, sample));
        }
    }
}

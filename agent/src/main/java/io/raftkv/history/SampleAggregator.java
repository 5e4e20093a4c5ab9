package io.raftkv.history;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/**
 * Maintains the samples for the current minute and hour. An agent that restarts within either period adds to the
 * existing sample.
 */
final class SampleAggregator {
    private final HistoryFile historyFile;
    /** The stored minute and hour samples as of {@link #startReading}. */
    private final Map<HistoryResolution, HistorySample> baseSamples = new EnumMap<>(HistoryResolution.class);

    private Instant minute;
    private MetricsReading startReading;

    SampleAggregator(HistoryFile historyFile, Instant now, MetricsReading reading) throws IOException {
        this.historyFile = historyFile;
        startMinute(now, reading);
    }

    /** Returns whether the clock has left the current minute, including by being set back. */
    boolean isMinuteOver(Instant now) {
        return !HistoryResolution.MINUTE.startOf(now).equals(minute);
    }

    /**
     * Writes the current samples. May be called at any time, because each call overwrites the previous write for the
     * same minute.
     */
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

package io.raftkv.past;

import io.raftkv.api.HistoryApi.Sample;
import io.raftkv.api.HistoryApi.Step;
import io.raftkv.past.Readings.Reading;
import java.io.IOException;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/** Keeps the samples of the present minute and hour. An agent that starts again within them adds to what they hold. */
final class Minutes {
    private final Past past;
    /** What the minute and the hour held at {@link #begun}. */
    private final Map<Step, Sample> before = new EnumMap<>(Step.class);

    private Instant minute;
    private Reading begun;

    Minutes(Past past, Instant now, Reading reading) throws IOException {
        this.past = past;
        begin(now, reading);
    }

    /** Also if the clock was set back. */
    boolean isOver(Instant now) {
        return !Step.MINUTE.startOf(now).equals(minute);
    }

    /** May be called at any time, and as often as one likes: each call replaces what the last one wrote of its minute. */
    void write(Instant now, Reading reading) throws IOException {
        try {
            for (Step step : Step.values()) {
                Sample sample = reading.since(begun, step.startOf(minute));
                past.put(step, before.containsKey(step) ? before.get(step).and(sample) : sample);
            }
        } finally {
            if (isOver(now)) {
                begin(now, reading);
            }
        }
    }

    private void begin(Instant now, Reading reading) throws IOException {
        minute = Step.MINUTE.startOf(now);
        begun = reading;
        before.clear();
        for (Step step : Step.values()) {
            past.get(step, minute).ifPresent(sample -> before.put(step, sample));
        }
    }
}

package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistorySample;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What one node remembers of a stretch of time. All times are by the node's own clock.
 *
 * @param samples the oldest first, like {@code events}
 * @param oldest the start of the oldest hour that it remembers at all
 * @param clockAhead how far its clock is ahead of this machine's; zero if that is less than asking can measure
 * @param missing why it told nothing, in words
 */
public record NodeHistory(
        String id,
        List<HistorySample> samples,
        List<HistoryEvent> events,
        Optional<Instant> oldest,
        Duration clockAhead,
        Optional<String> missing) {
    /** Why an agent of version 1.0 or 1.1 tells nothing. */
    public static final String TOO_OLD = "node history requires version 1.2 or later";

    public NodeHistory {
        samples = List.copyOf(samples);
        events = List.copyOf(events);
    }

    /** Of a node whose clock is right. */
    public static NodeHistory of(String id, List<HistorySample> samples, List<HistoryEvent> events) {
        return new NodeHistory(
                id,
                samples,
                events,
                samples.stream().findFirst().map(HistorySample::time),
                Duration.ZERO,
                Optional.empty());
    }

    public static NodeHistory unavailable(String id, String reason) {
        return new NodeHistory(id, List.of(), List.of(), Optional.empty(), Duration.ZERO, Optional.of(reason));
    }
}

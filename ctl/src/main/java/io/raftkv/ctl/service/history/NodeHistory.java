package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistorySample;
import io.raftkv.backup.TimeCoverage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The metrics and events that one node recorded in a time range. All times are from the node's clock.
 *
 * @param samples the samples, oldest first, like {@code events}
 * @param oldest the start of the oldest hour that the node retains
 * @param clockAhead the node's clock offset from this machine, or zero if it is within the measurement error
 * @param missing the reason that the history is unavailable, if it is
 */
public record NodeHistory(
        String id,
        List<HistorySample> samples,
        List<HistoryEvent> events,
        Optional<Instant> oldest,
        Duration clockAhead,
        Optional<String> missing) {

    private static final Set<String> LEADERSHIP_EVENTS = Set.of(
            HistoryEvent.LEADER_WON, HistoryEvent.LEADER_LOST, HistoryEvent.NO_LEADER, HistoryEvent.LEADER_FOUND);

    public NodeHistory {
        samples = List.copyOf(samples);
        events = List.copyOf(events);
    }

    /** Creates a history with no clock offset. */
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

    /** Returns a copy with those of the events that this history lacks. */
    NodeHistory plusEvents(List<HistoryEvent> more) {
        return new NodeHistory(
                id,
                samples,
                Stream.concat(events.stream(), more.stream())
                        .distinct()
                        .sorted(Comparator.comparing(HistoryEvent::timeMillis))
                        .toList(),
                oldest,
                clockAhead,
                missing);
    }

    /** Returns a copy without the events that are dated in the future, which a clock that was ahead has left behind. */
    NodeHistory withoutFutureEvents() {
        long now = System.currentTimeMillis();
        List<HistoryEvent> past = events.stream()
                .filter(event -> !TimeCoverage.isAhead(localTime(event).toEpochMilli(), now))
                .toList();
        return new NodeHistory(id, samples, past, oldest, clockAhead, missing);
    }

    /** Returns the events without those of processes whose cluster ID differed from that of the latest start. */
    public List<HistoryEvent> eventsOfLatestCluster() {
        Optional<HistoryEvent> latest = events.stream()
                .filter(event -> event.code().equals(HistoryEvent.STARTED))
                .reduce((earlier, later) -> later);
        List<HistoryEvent> kept = new ArrayList<>();
        boolean sameCluster = true;
        for (HistoryEvent event : events) {
            if (event.code().equals(HistoryEvent.STARTED)) {
                sameCluster = event.sharesClusterWith(latest.orElseThrow());
            }
            if (sameCluster) {
                kept.add(event);
            }
        }
        return kept;
    }

    /**
     * Returns a copy without the elections of processes that belonged to another cluster, such as the standalone node on a
     * reinstalled host.
     *
     * @param clusterId {@code null} if unknown
     */
    public NodeHistory withoutLeadershipOfOtherClusters(String clusterId) {
        String ownKey = HistoryEvent.memberKey(clusterId, id);
        List<HistoryEvent> kept = new ArrayList<>();
        boolean foreign = false;
        for (HistoryEvent event : events) {
            if (event.code().equals(HistoryEvent.STARTED)) {
                foreign = clusterId != null
                        && !event.details().getOrDefault("member_key", ownKey).equals(ownKey);
            }
            if (!foreign || !LEADERSHIP_EVENTS.contains(event.code())) {
                kept.add(event);
            }
        }
        return new NodeHistory(id, samples, kept, oldest, clockAhead, missing);
    }

    /** Returns an event's time on this machine's clock. */
    public Instant localTime(HistoryEvent event) {
        return event.time().minus(clockAhead);
    }

    /** Returns when the epoch of a start event was opened. A restore or recovery uses the Unix time as the epoch. */
    public Optional<Instant> epochStart(HistoryEvent event) {
        return Optional.ofNullable(event.details().get("epoch"))
                .filter(epoch -> epoch.matches("\\d{1,12}"))
                .map(epoch -> Instant.ofEpochSecond(Long.parseLong(epoch)).minus(clockAhead));
    }
}

package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The outages and leader changes that the nodes' histories show. {@code timeline}, {@code report}, {@code status} and
 * {@code doctor} all use this model, so that they agree.
 *
 * @param events the events of all nodes, oldest first
 * @param lost the histories that were lost together with their events
 */
public record Incidents(
        List<NodeEvent> events, List<LeadershipChange> changes, List<Outage> outages, List<LostHistory> lost) {
    /** @param inferredExits see {@link NodeEvent#inferredExit} */
    public static Incidents of(List<NodeHistory> histories, List<NodeEvent> inferredExits) {
        List<NodeEvent> events = Stream.of(
                        NodeEvent.of(histories).stream(),
                        inferredExits.stream(),
                        Departure.of(histories).stream().map(NodeEvent::of))
                .flatMap(part -> part)
                // ClusterRebuild interprets these events.
                .filter(event -> !event.is(HistoryEvent.RESTORED) && !event.is(HistoryEvent.QUORUM_RECOVERED))
                .sorted(Comparator.comparing(NodeEvent::time))
                .toList();
        List<LostHistory> lost = LostHistory.of(histories, Instant.MIN).stream()
                .filter(history -> !history.eventsKept())
                .toList();
        List<LeadershipChange> changes = LeadershipChangeDetector.of(events).stream()
                .flatMap(change -> change.splitAround(lost).stream())
                .toList();
        return new Incidents(
                events,
                changes,
                Outage.of(
                        events, changes, histories.stream().map(NodeHistory::id).collect(Collectors.toSet())),
                lost);
    }

    /** Returns the node's outage for which no end has been recorded. */
    public Optional<Outage> ongoing(String node) {
        return outages.stream()
                .filter(outage -> outage.node().equals(node) && outage.until() == null)
                .findFirst();
    }
}

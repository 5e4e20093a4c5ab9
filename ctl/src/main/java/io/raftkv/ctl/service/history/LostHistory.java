package io.raftkv.ctl.service.history;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A node whose own records can no longer be read, because the node left the cluster or was rebuilt.
 *
 * @param until the end of the missing period
 * @param eventsKept whether the node's events are still known, from the event log or because its host joined again
 */
public record LostHistory(String node, Instant until, String reason, boolean eventsKept) {
    /**
     * Finds the nodes whose records for the period after {@code since} are incomplete.
     *
     * @param histories the histories of the current and former members
     */
    public static List<LostHistory> of(List<NodeHistory> histories, Instant since) {
        List<Departure> departures = new ArrayList<>(Departure.of(histories));
        // Agents before version 1.3 do not record a recovery.
        LeaderlessPeriod.of(histories).stream()
                .filter(LeaderlessPeriod::quorumLost)
                .forEach(loss -> loss.silent().forEach(id -> departures.add(new Departure(id, loss.until(), false))));
        Map<String, LostHistory> latest = new TreeMap<>();
        departures.stream()
                .filter(departure -> departure.time().isAfter(since))
                .sorted(Comparator.comparing(Departure::time))
                .forEach(departure -> latest.put(
                        departure.node(),
                        new LostHistory(
                                departure.node(),
                                departure.time(),
                                departure.describe(),
                                hasEventsBefore(departure, histories))));
        return List.copyOf(latest.values());
    }

    private static boolean hasEventsBefore(Departure departure, List<NodeHistory> histories) {
        return histories.stream()
                .filter(history -> history.id().equals(departure.node()))
                .flatMap(history -> history.events().stream().map(history::localTime))
                .anyMatch(departure.time()::isAfter);
    }
}

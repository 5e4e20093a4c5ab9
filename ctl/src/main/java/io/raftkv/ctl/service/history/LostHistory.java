package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A node whose history and audit log can no longer be read, because the node left the cluster or was rebuilt.
 *
 * @param until the end of the missing period
 */
public record LostHistory(String node, Instant until, String reason) {
    /**
     * Finds the nodes whose records for the period after {@code since} are incomplete.
     *
     * @param histories the histories of the current members
     */
    public static List<LostHistory> of(List<NodeHistory> histories, Instant since) {
        List<LostHistory> departures = new ArrayList<>();
        for (NodeHistory history : histories) {
            history.events().stream()
                    .filter(event -> event.code().equals(HistoryEvent.MEMBER_REMOVED)
                            && event.details().containsKey("member"))
                    .forEach(event -> departures.add(new LostHistory(
                            event.details().get("member"), history.localTime(event), "removed from the cluster")));
        }
        LeaderlessPeriod.of(histories).stream()
                .filter(LeaderlessPeriod::quorumLost)
                .forEach(loss -> loss.silent()
                        .forEach(id -> departures.add(
                                new LostHistory(id, loss.until(), "lost before the cluster was recovered"))));
        Map<String, LostHistory> latest = new TreeMap<>();
        departures.stream()
                .filter(lost -> lost.until.isAfter(since) && histories.stream().noneMatch(lost::isCoveredBy))
                .sorted(Comparator.comparing(LostHistory::until))
                .forEach(lost -> latest.put(lost.node, lost));
        return List.copyOf(latest.values());
    }

    private boolean isCoveredBy(NodeHistory history) {
        return history.id().equals(node)
                && history.events().stream().map(history::localTime).anyMatch(until::isAfter);
    }
}

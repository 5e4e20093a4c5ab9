package io.raftkv.ctl.service.history;

import io.raftkv.api.event.EventLogGap;
import io.raftkv.api.history.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A restore or a quorum recovery, as recorded by the node that opened the new epoch.
 *
 * @param stateTime the time of the last change that the new epoch inherited
 * @param members the members at that time
 * @param eventsPreserved whether the restore replaced a running cluster, and saved its event log
 * @param rolledBack whether the node later returned to its previous data
 */
public record ClusterRebuild(
        Instant time,
        String node,
        String epoch,
        boolean isRestore,
        Instant stateTime,
        List<String> members,
        boolean eventsPreserved,
        boolean rolledBack) {
    /** Returns the rebuilds, oldest first. A node that crashes while it opens an epoch records that epoch twice. */
    public static List<ClusterRebuild> of(List<NodeHistory> histories) {
        Map<String, ClusterRebuild> byEpoch = new HashMap<>();
        for (NodeHistory history : histories) {
            for (HistoryEvent event : history.events()) {
                boolean isRestore = event.code().equals(HistoryEvent.RESTORED);
                String stateMillis = event.details().getOrDefault("state_ms", "");
                if ((isRestore || event.code().equals(HistoryEvent.QUORUM_RECOVERED))
                        && stateMillis.matches("\\d{1,15}")) {
                    byEpoch.putIfAbsent(
                            event.details().get("new_epoch"),
                            new ClusterRebuild(
                                    history.localTime(event),
                                    history.id(),
                                    event.details().getOrDefault("new_epoch", ""),
                                    isRestore,
                                    Instant.ofEpochMilli(Long.parseLong(stateMillis)),
                                    event.nodeIds("members"),
                                    Boolean.parseBoolean(event.details().get("events_preserved")),
                                    isRolledBack(history, event)));
                }
            }
        }
        return byEpoch.values().stream()
                .sorted(Comparator.comparing(ClusterRebuild::time))
                .toList();
    }

    /** Returns the rebuilds, except for the one recovery that ended each quorum loss among the given periods. */
    public static List<ClusterRebuild> notCoveredBy(List<LeaderlessPeriod> periods, List<NodeHistory> histories) {
        List<ClusterRebuild> rebuilds = new ArrayList<>(of(histories));
        for (LeaderlessPeriod period : periods) {
            rebuilds.stream()
                    .filter(rebuild -> rebuild.mayHaveEnded(period))
                    .findFirst()
                    .ifPresent(rebuilds::remove);
        }
        return rebuilds;
    }

    /** A start in an earlier epoch is not enough, because a host that starts with no data bootstraps epoch 1. */
    private static boolean isRolledBack(NodeHistory history, HistoryEvent opening) {
        return history.eventsOfLatestCluster().stream()
                .filter(event -> event.code().equals(HistoryEvent.STARTED) && event.timeMillis() > opening.timeMillis())
                .filter(start -> isEarlierEpoch(
                        start.details().getOrDefault("epoch", ""),
                        opening.details().getOrDefault("new_epoch", "")))
                .anyMatch(start -> history.events().stream()
                        .filter(event ->
                                event.code().equals(HistoryEvent.STARTED) && event.timeMillis() <= opening.timeMillis())
                        .anyMatch(start::sharesClusterWith));
    }

    /** Compares the epochs in two events' details, and returns false if either is unknown. */
    public static boolean isEarlierEpoch(String epoch, String other) {
        return epoch.matches("\\d{1,18}")
                && other.matches("\\d{1,18}")
                && Long.parseLong(epoch) < Long.parseLong(other);
    }

    /** Returns the period whose records the restore could not bring back. */
    public Optional<EventLogGap> gap() {
        return isRestore && !eventsPreserved && !rolledBack
                ? Optional.of(new EventLogGap(
                        stateTime.toEpochMilli(),
                        time.toEpochMilli(),
                        "the cluster was restored, and no running node could supply its later records"))
                : Optional.empty();
    }

    private boolean mayHaveEnded(LeaderlessPeriod period) {
        return !isRestore
                && period.quorumLost()
                && time.isAfter(period.since())
                && time.isBefore(period.until().plus(Duration.ofMinutes(10)));
    }

    public String describe() {
        return isRestore
                ? "the cluster was restored from a backup"
                : "the cluster's quorum was recovered from the data of " + node;
    }
}

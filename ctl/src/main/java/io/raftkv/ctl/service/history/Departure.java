package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The time at which a member's data directory ceased to be part of the cluster. The node may have joined again later.
 *
 * @param removed whether the member was removed, and not left behind by a restore or a quorum recovery
 */
public record Departure(String node, Instant time, boolean removed) {
    /** Returns the departures, oldest first. A removal is listed once for each member that recorded it. */
    public static List<Departure> of(List<NodeHistory> histories) {
        List<Departure> departures = new ArrayList<>();
        for (NodeHistory history : histories) {
            history.events().stream()
                    .filter(event -> event.code().equals(HistoryEvent.MEMBER_REMOVED)
                            && event.details().containsKey("member"))
                    .forEach(event -> departures.add(
                            new Departure(event.details().get("member"), history.localTime(event), true)));
        }
        for (ClusterRebuild rebuild : ClusterRebuild.of(histories)) {
            rebuild.members().stream()
                    .filter(member -> !rebuild.rolledBack())
                    .filter(member -> rebuild.isRestore() || !member.equals(rebuild.node()))
                    .forEach(member -> departures.add(new Departure(member, rebuild.time(), false)));
        }
        departures.sort(Comparator.comparing(Departure::time));
        return departures;
    }

    public String describe() {
        return removed ? "removed from the cluster" : "replaced by a restore or recovery";
    }
}

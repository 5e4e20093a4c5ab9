package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import java.util.ArrayList;
import java.util.List;

/** Derives leader changes from node events, pairing the end of one leadership with the next election. */
final class LeadershipChangeDetector {
    private LeadershipChangeDetector() {}

    static List<LeadershipChange> of(List<NodeEvent> events) {
        List<LeadershipChange> changes = new ArrayList<>();
        String leader = null;
        NodeEvent end = null;
        for (NodeEvent event : events) {
            if (event.is(HistoryEvent.LEADER_WON)) {
                changes.add(new LeadershipChange(leader, end, event));
                leader = event.node();
                end = null;
            } else if (event.is(HistoryEvent.LEADER_LOST) && leader == null) {
                leader = event.node();
                end = event;
            } else if (end == null && event.node().equals(leader) && endsLeadership(event)) {
                end = event;
            }
        }
        if (end != null && end.is(HistoryEvent.LEADER_LOST)) {
            changes.add(new LeadershipChange(leader, end, null));
        }
        return changes;
    }

    private static boolean endsLeadership(NodeEvent event) {
        return event.is(HistoryEvent.LEADER_LOST) || event.endsProcess();
    }
}

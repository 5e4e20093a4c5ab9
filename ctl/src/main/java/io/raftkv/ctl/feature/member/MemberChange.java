package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.context.NodeEntry;
import java.util.List;

/**
 * Everything that defines one change of the members, as stored in its journal.
 *
 * @param cluster name of the context
 * @param arrivals who comes, or comes back
 * @param departures who leaves
 * @param remarks what the operator should know before it begins
 * @param closed {@code null} unless a cluster is created that is closed from its first start on
 */
record MemberChange(
        String cluster,
        String clusterId,
        List<JoiningNode> arrivals,
        List<LeavingNode> departures,
        List<String> remarks,
        SecureBootstrapOptions closed) {
    MemberChange {
        arrivals = List.copyOf(arrivals);
        departures = List.copyOf(departures);
        remarks = List.copyOf(remarks);
    }

    MemberChange(
            String cluster,
            String clusterId,
            List<JoiningNode> arrivals,
            List<LeavingNode> departures,
            List<String> remarks) {
        this(cluster, clusterId, arrivals, departures, remarks, null);
    }

    /** Who comes, or comes back. */
    List<String> joiningIds() {
        return arrivals.stream().map(JoiningNode::id).toList();
    }

    /** The same, as an inventory has them. */
    List<NodeEntry> joiningEntries() {
        return arrivals.stream().map(arrival -> arrival.place().entry()).toList();
    }

    /** Who leaves. */
    List<String> leavingIds() {
        return departures.stream().map(LeavingNode::id).toList();
    }
}

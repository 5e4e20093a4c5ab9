package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.context.NodeEntry;
import java.util.List;

/**
 * The parameters of a membership change, as stored in the operation journal.
 *
 * @param cluster the context name
 * @param arrivals the nodes that join or rejoin
 * @param departures the nodes that leave
 * @param remarks notes to show the operator before the change begins
 * @param closed the security options, or {@code null} unless a secured cluster is being created
 */
record MemberChangeParameters(
        String cluster,
        String clusterId,
        List<JoiningNode> arrivals,
        List<LeavingNode> departures,
        List<String> remarks,
        SecureBootstrapOptions closed) {
    MemberChangeParameters {
        arrivals = List.copyOf(arrivals);
        departures = List.copyOf(departures);
        remarks = List.copyOf(remarks);
    }

    MemberChangeParameters(
            String cluster,
            String clusterId,
            List<JoiningNode> arrivals,
            List<LeavingNode> departures,
            List<String> remarks) {
        this(cluster, clusterId, arrivals, departures, remarks, null);
    }

    /** Returns the IDs of the nodes that join or rejoin. */
    List<String> joiningIds() {
        return arrivals.stream().map(JoiningNode::id).toList();
    }

    /** Returns the inventory entries of the nodes that join or rejoin. */
    List<NodeEntry> joiningEntries() {
        return arrivals.stream().map(JoiningNode::entry).toList();
    }

    /** Returns the inventory entries of the joining nodes, except members that are rebuilt on the same host. */
    List<NodeEntry> newEntries() {
        return arrivals.stream()
                .filter(arrival -> !arrival.comesBack())
                .map(JoiningNode::entry)
                .toList();
    }

    List<String> newIds() {
        return newEntries().stream().map(NodeEntry::id).toList();
    }

    List<String> leavingIds() {
        return departures.stream().map(LeavingNode::id).toList();
    }
}

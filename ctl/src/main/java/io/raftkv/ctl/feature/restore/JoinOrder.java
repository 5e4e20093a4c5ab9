package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.NodeJoinSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The order in which empty nodes can join the one that serves: each asks only the nodes that its configuration names.
 */
final class JoinOrder {
    private JoinOrder() {}

    /**
     * A URL that belongs to no node of the inventory counts as one that leads there: it may be another name of a node,
     * or a balancer's.
     *
     * @param serving URL of the node that the cluster goes on from
     * @param lost URLs at which nobody will answer
     * @throws CtlException naming a node that would never find the cluster, or would found a second one, and what its
     *     configuration has to say
     */
    public static List<String> of(String serving, List<NodeJoinSettings> joiners, Set<String> lost) {
        Set<String> unavailable = new HashSet<>(lost);
        joiners.forEach(nodeJoinSettings -> unavailable.add(nodeJoinSettings.url()));
        List<NodeJoinSettings> remaining = new ArrayList<>(joiners);
        List<String> order = new ArrayList<>();
        while (!remaining.isEmpty()) {
            NodeJoinSettings next = remaining.stream()
                    .filter(nodeJoinSettings ->
                            nodeJoinSettings.asks() == null || !unavailable.containsAll(nodeJoinSettings.asks()))
                    .findFirst()
                    .orElseThrow(() -> cannotRejoin(remaining.get(0), serving));
            remaining.remove(next);
            unavailable.remove(next.url());
            order.add(next.node());
        }
        return order;
    }

    private static CtlException cannotRejoin(NodeJoinSettings nodeJoinSettings, String serving) {
        return new CtlException(
                ExitCode.REFUSED,
                nodeJoinSettings.node() + " would be unable to rejoin the cluster: its raft.join_addr has "
                        + (nodeJoinSettings.asks().isEmpty()
                                ? "no address"
                                : "only addresses of lost nodes, " + String.join(", ", nodeJoinSettings.asks())),
                "on " + nodeJoinSettings.node() + ", in " + nodeJoinSettings.file() + ": raft.join_addr: [\"" + serving
                        + "\"], then run this command again");
    }
}

package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.NodeJoinSettings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Computes the order in which empty nodes can join the serving node. Each node contacts only the addresses in its
 * configuration.
 */
final class JoinOrderPlanner {
    private JoinOrderPlanner() {}

    /**
     * Returns the nodes in join order. A URL outside the inventory is assumed to reach the cluster, because it may be a
     * node's alias or a load balancer.
     *
     * @param serving the URL of the node from which the cluster is rebuilt
     * @param lost the URLs that will not respond
     * @throws CtlException if a node would never find the cluster or would bootstrap a second one; names the required
     *     setting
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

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
        Set<String> silent = new HashSet<>(lost);
        joiners.forEach(joiner -> silent.add(joiner.url()));
        List<NodeJoinSettings> left = new ArrayList<>(joiners);
        List<String> order = new ArrayList<>();
        while (!left.isEmpty()) {
            NodeJoinSettings next = left.stream()
                    .filter(joiner -> joiner.asks() == null || !silent.containsAll(joiner.asks()))
                    .findFirst()
                    .orElseThrow(() -> lonely(left.get(0), serving));
            left.remove(next);
            silent.remove(next.url());
            order.add(next.node());
        }
        return order;
    }

    private static CtlException lonely(NodeJoinSettings joiner, String serving) {
        return new CtlException(
                ExitCode.REFUSED,
                joiner.node() + " would be unable to rejoin the cluster: its raft.join_addr has "
                        + (joiner.asks().isEmpty()
                                ? "no address"
                                : "only addresses of lost nodes, " + String.join(", ", joiner.asks())),
                "on " + joiner.node() + ", in " + joiner.file() + ": raft.join_addr: [\"" + serving
                        + "\"], then run this command again");
    }
}

package io.raftkv.ctl.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.output.CtlException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The order in which empty nodes can join the one that serves: each asks only the nodes that its configuration names.
 */
final class JoinOrder {
    private JoinOrder() {}

    /**
     * Whom a node asks for admission.
     *
     * @param url its own, as others name it
     * @param asks the URLs of its {@code raft.join_addr}; {@code null} when its configuration could not be read
     * @param file where that stands
     */
    public record Joiner(String node, String url, List<String> asks, String file) {}

    /**
     * A URL that belongs to no node of the inventory counts as one that leads there: it may be another name of a node,
     * or a balancer's.
     *
     * @param serving URL of the node that the cluster goes on from
     * @param lost URLs at which nobody will answer
     * @throws CtlException naming a node that would never find the cluster, or would found a second one, and what its
     *     configuration has to say
     */
    public static List<String> of(String serving, List<Joiner> joiners, Set<String> lost) {
        Set<String> silent = new HashSet<>(lost);
        joiners.forEach(joiner -> silent.add(joiner.url()));
        List<Joiner> left = new ArrayList<>(joiners);
        List<String> order = new ArrayList<>();
        while (!left.isEmpty()) {
            Joiner next = left.stream()
                    .filter(joiner -> joiner.asks() == null || !silent.containsAll(joiner.asks()))
                    .findFirst()
                    .orElseThrow(() -> lonely(left.get(0), serving));
            left.remove(next);
            silent.remove(next.url());
            order.add(next.node());
        }
        return order;
    }

    private static CtlException lonely(Joiner joiner, String serving) {
        return new CtlException(
                ExitCode.REFUSED,
                joiner.node() + " would be unable to rejoin the cluster: its raft.join_addr has "
                        + (joiner.asks().isEmpty()
                                ? "no address"
                                : "only addresses of lost nodes, " + String.join(", ", joiner.asks())),
                "on " + joiner.node() + ", in " + joiner.file() + ": raft.join_addr: [\"" + serving
                        + "\"], then run this command again");
    }

    /**
     * Which node founds the restored cluster. The nodes' own configurations decide, and if something is missing there,
     * it is better to know before the cluster is stopped.
     */
    public static final class FounderChoice {
        private FounderChoice() {}

        /**
         * What a node is told for its next start.
         *
         * @param joiner what it would do if another one founds
         * @param raftEnabled empty when it could not be read, like {@code bootstrap}
         */
        public record Candidate(Joiner joiner, Optional<Boolean> raftEnabled, Optional<Boolean> bootstrap) {
            private boolean founds() {
                return bootstrap.orElse(false) || isAlone();
            }

            private boolean isAlone() {
                return !raftEnabled.orElse(true);
            }
        }

        /**
         * The founder first, then the others in the order in which they can join it.
         *
         * @param leftOut URLs of nodes that are not restored
         * @throws CtlException naming the line that a configuration lacks
         */
        public static List<String> order(List<Candidate> nodes, Set<String> leftOut) {
            Candidate founder = nodes.stream()
                    .filter(Candidate::founds)
                    .findFirst()
                    .or(() -> nodes.stream()
                            .filter(node -> node.bootstrap().isEmpty())
                            .findFirst())
                    .orElseThrow(() -> refused(
                            nodes.get(0),
                            "no node is configured to bootstrap the restored cluster",
                            "raft.bootstrap: true"));
            List<Candidate> others =
                    nodes.stream().filter(node -> !node.equals(founder)).toList();
            if (!others.isEmpty()) {
                nodes.stream().filter(Candidate::isAlone).findFirst().ifPresent(alone -> {
                    throw refused(
                            alone,
                            alone.joiner().node() + " would not join the others: Raft is disabled",
                            "raft.enabled: true");
                });
            }
            List<String> order = new ArrayList<>(List.of(founder.joiner().node()));
            order.addAll(JoinOrder.of(
                    founder.joiner().url(),
                    others.stream().map(Candidate::joiner).toList(),
                    leftOut));
            return order;
        }

        private static CtlException refused(Candidate node, String reason, String line) {
            return new CtlException(
                    ExitCode.REFUSED,
                    reason + "; nothing was changed",
                    "on " + node.joiner().node() + ", in " + node.joiner().file() + ": " + line
                            + "; then run this command again");
        }
    }
}

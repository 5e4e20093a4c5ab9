package io.raftkv.ctl.feature.restore.run;

import io.raftkv.ctl.base.output.CtlException;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects the restored cluster's bootstrap node from the nodes' configurations, so that missing settings are reported
 * before the cluster is stopped.
 */
final class BootstrapNodeSelector {
    static final String NEW_HOSTS = "if the hosts are new, use raftkvctl recover cluster (runbook page total-loss)";

    private BootstrapNodeSelector() {}

    /**
     * Returns the bootstrap node, followed by the other nodes in join order.
     *
     * @throws CtlException if a configuration lacks a setting, which the exception names
     */
    public static List<String> order(List<BootstrapCandidate> nodes) {
        BootstrapCandidate bootstrapNode = nodes.stream()
                .filter(BootstrapCandidate::bootstraps)
                .findFirst()
                .or(() -> nodes.stream()
                        .filter(node -> node.bootstrap().isEmpty())
                        .findFirst())
                .orElseThrow(() -> refused(
                        nodes.get(0),
                        "no node is configured to bootstrap the restored cluster",
                        "raft.bootstrap: true"));
        List<BootstrapCandidate> others =
                nodes.stream().filter(node -> !node.equals(bootstrapNode)).toList();
        if (!others.isEmpty()) {
            nodes.stream().filter(BootstrapCandidate::isAlone).findFirst().ifPresent(alone -> {
                throw refused(
                        alone,
                        alone.joiner().node() + " would not join the others: Raft is disabled",
                        "raft.enabled: true");
            });
        }
        List<String> order = new ArrayList<>(List.of(bootstrapNode.joiner().node()));
        others.forEach(node -> order.add(node.joiner().node()));
        return order;
    }

    private static CtlException refused(BootstrapCandidate node, String reason, String line) {
        return CtlException.refused(
                reason + "; nothing was changed",
                (node.isAlone() ? NEW_HOSTS + "; otherwise " : "") + "on "
                        + node.joiner().node() + ", in " + node.joiner().file() + ": " + line
                        + "; then run this command again");
    }
}

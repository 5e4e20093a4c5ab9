package io.raftkv.ctl.service.diagnosis;

import static io.raftkv.ctl.base.remedy.ActionKind.CREATE_CLUSTER;
import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;
import static io.raftkv.ctl.base.remedy.ActionKind.RECOVER_QUORUM;
import static io.raftkv.ctl.base.remedy.ActionKind.RESTORE;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes that cannot vote again until they are rebuilt, and the recovery that their loss requires.
 *
 * @param nodes the nodes whose data is missing or unusable
 * @param unconfigured the nodes whose hosts a restore cannot use
 */
record DataLoss(List<String> nodes, List<String> unconfigured) {
    static DataLoss of(ClusterStatus status, List<ClusterFinding> findings) {
        return new DataLoss(
                findings.stream()
                        .filter(finding -> finding.advice() != null)
                        .flatMap(finding -> finding.advice().actions().stream())
                        .filter(action -> action.kind() == REBUILD)
                        .map(Action::target)
                        .filter(id -> status.node(id).filter(NodeStatus::votes).isEmpty())
                        .distinct()
                        .toList(),
                findings.stream()
                        .filter(finding -> finding.kind() == FindingCode.NOT_CONFIGURED)
                        .map(ClusterFinding::node)
                        .toList());
    }

    /**
     * Returns the recovery that loses the least data, or empty if the other voters are a quorum.
     *
     * @param lostHosts further nodes to treat as lost
     */
    Optional<Remedy> recovery(Situation situation, List<String> lostHosts) {
        List<String> lost = Stream.concat(nodes.stream(), lostHosts.stream()).toList();
        List<String> all = situation.status().nodes().stream()
                .filter(NodeStatus::hasId)
                .map(NodeStatus::id)
                .toList();
        if (lost.isEmpty() || situation.allowsQuorumWithout(lost)) {
            return Optional.empty();
        }
        if (!lost.containsAll(all)) {
            return Optional.of(RECOVER_QUORUM
                    .on("", " --dry-run")
                    .comment("shows what would be lost, and the command that accepts it"));
        }
        List<String> unusable = all.stream()
                .filter(id -> lostHosts.contains(id) || unconfigured.contains(id))
                .toList();
        Remedy restore = unusable.size() == all.size()
                ? CREATE_CLUSTER.run("raftkvctl recover cluster HOST... --kit FILE --package FILE")
                : RESTORE.on("latest", unusable.isEmpty() ? "" : command(" --without %s", String.join(",", unusable)));
        // No node can confirm the member list, and any node with data is better than a backup.
        return Optional.of(restore.or(command(
                "but if the context is outdated and lacks a surviving node, add it first:"
                        + " raftkvctl context set %s --node id=ID,http=URL,ssh=HOST; if the cluster is new,"
                        + " start its bootstrap node",
                situation.status().name())));
    }
}

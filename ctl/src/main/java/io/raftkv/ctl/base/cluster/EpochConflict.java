package io.raftkv.ctl.base.cluster;

import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.ctl.base.remedy.ActionKind.REBUILD;
import static io.raftkv.ctl.base.remedy.ActionKind.RECOVER_QUORUM;
import static io.raftkv.ctl.base.remedy.ActionKind.REMOVE;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reports nodes that a higher epoch has stopped. A real failover and a stray copy at a member's address look the same,
 * so only the operator can choose between the epochs.
 */
public final class EpochConflict {
    private EpochConflict() {}

    /** Returns the node's strongest report of a higher epoch. */
    public static Optional<HealthProblem> reportIn(List<HealthProblem> problems) {
        return problems.stream()
                .filter(problem -> List.of(HealthProblem.SUPERSEDED, HealthProblem.SUSPENDED)
                        .contains(problem.code()))
                .findFirst();
    }

    /** Returns no finding if most of the nodes have moved on, because the others then only need to rejoin. */
    static Optional<ClusterFinding> of(ClusterStatus status) {
        List<NodeStatus> stopped = status.nodes().stream()
                .filter(node -> reportIn(node.problems()).isPresent() && node.epoch() > 0)
                .toList();
        return stopped.stream()
                .max(Comparator.comparingLong(NodeStatus::epoch))
                .filter(newest -> 2 * status.others(newest.id(), node -> hasMovedOn(node, newest))
                        <= status.nodes().size())
                .map(newest -> finding(status, stopped, newest));
    }

    private static boolean hasMovedOn(NodeStatus node, NodeStatus stopped) {
        return node.epoch() >= stopped.epoch() && reportIn(node.problems()).isEmpty();
    }

    private static ClusterFinding finding(ClusterStatus status, List<NodeStatus> stopped, NodeStatus newest) {
        HealthProblem report = reportIn(newest.problems()).orElseThrow();
        String own = "epoch " + newest.epoch();
        String other = Optional.ofNullable(report.details().get("epoch"))
                .map(epoch -> "epoch " + epoch)
                .orElse("the higher epoch");
        String witness = report.details().getOrDefault("witness", "ID");
        List<String> ids = stopped.stream().map(NodeStatus::id).toList();
        Remedy keepOwn = stopped.stream().anyMatch(node -> node.role().equals("leader"))
                ? REMOVE.on(witness).labeled("start " + witness + " with its own data, or run")
                : RECOVER_QUORUM.on("", command(" --context %s --keep-epoch %s", status.name(), newest.epoch()));
        return new ClusterFinding(
                FindingSeverity.FAILURE,
                FindingCode.EPOCH_CONFLICT,
                null,
                "which epoch is the real one? " + String.join(", ", ids) + " stopped serving " + own + ", because "
                        + (witness.equals("ID") ? "a member's address" : "the address of " + witness) + " reported "
                        + other
                        + ", which is either a restore or recovery of this cluster or a stray copy. Keeping " + other
                        + " loses the writes that only " + own + " has, and keeping " + own + " loses all writes to "
                        + other + ". How many writes either choice loses is unknown",
                MANUAL.instruct("find out whether " + other + " was started deliberately")
                        .or(
                                "if " + own + " is the real one",
                                MANUAL.instruct("stop every agent of " + other).then(keepOwn))
                        .or(
                                "if " + other + " is the real one",
                                ids.stream()
                                        .map(REBUILD::on)
                                        .reduce(
                                                MANUAL.instruct("use a context in which it has a leader"),
                                                Remedy::then)));
    }
}

package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The status that a confirmed plan rests on. Only the operation lease keeps the members and their roles from changing. */
record ConfirmedPlan(ClusterStatus planned) {
    private static final Duration SWAP_TIMEOUT = Duration.ofSeconds(10);

    /** Compares the members and their roles with the cluster. The caller must hold the lease. */
    void requireCurrent(Cluster cluster) {
        // The lease does not stop a swap that has begun.
        ClusterStatus status = cluster.awaitStatus(
                SWAP_TIMEOUT, now -> now.placementOrDefault().unfinishedSwap().isEmpty());
        List<String> changes = changesIn(status);
        if (!changes.isEmpty()) {
            throw new PlanChangedException(String.join(", ", changes));
        }
    }

    private List<String> changesIn(ClusterStatus now) {
        if (planned.members().isEmpty() || now.members().isEmpty()) {
            return List.of();
        }
        return Stream.concat(planned.members().stream(), now.members().stream())
                .map(NodeStatus::id)
                .distinct()
                .filter(id -> !role(planned, id).equals(role(now, id)))
                .map(id -> id + " is " + role(now, id))
                .toList();
    }

    /** A node that is joining counts as the voter that it is about to become. */
    private static String role(ClusterStatus status, String id) {
        return status.member(id)
                .map(node -> node.isVoter() || node.isChanging()
                        ? "now a voter"
                        : status.isSpare(id) ? "now a spare" : "now a nonvoter")
                .orElse("no longer a member");
    }
}

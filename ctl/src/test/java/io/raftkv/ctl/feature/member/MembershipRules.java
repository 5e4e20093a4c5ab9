package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;

/** The checks of the membership commands that depend only on the cluster's status, for tests outside this package. */
public final class MembershipRules {
    private MembershipRules() {}

    public static void requireRemovable(ClusterStatus status, String id) {
        MemberChangePlanner.requireQuorum(status, MemberChangePlanner.member(status, id));
    }

    public static void requireRebuildable(ClusterStatus status, String id) {
        status.member(id).ifPresent(member -> {
            MemberChangePlanner.requireQuorum(status, member);
            MemberChangePlanner.requireQuorumWhileStopped(status, member);
        });
    }

    /** Returns the remedy for an unfinished rebuild of a running node with data, if the {@code lost} nodes are gone. */
    public static Optional<Remedy> rebuildWithout(
            Operation operation, NodeEntry node, ClusterStatus status, List<String> lost) {
        JoiningNode rebuilt =
                new JoiningNode(MemberLocation.of(node), "", "", "aside", true, false, true, 0, null, null);
        MemberChangeParameters change =
                new MemberChangeParameters(status.name(), status.clusterId(), List.of(rebuilt), List.of(), List.of());
        return new LostNodeRemedy(operation, change, status).without(lost);
    }
}

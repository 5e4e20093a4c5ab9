package io.raftkv.ctl.feature.member;

import static io.raftkv.ctl.base.remedy.ActionKind.ABANDON;
import static io.raftkv.ctl.base.remedy.ActionKind.ABORT;
import static io.raftkv.ctl.base.remedy.ActionKind.REMOVE;
import static io.raftkv.ctl.base.remedy.ActionKind.REPEAT;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the way out of an unfinished membership change after nodes were lost permanently. The operation may come from
 * an untrusted record, so node IDs in commands come only from the caller's list of lost nodes.
 */
record LostNodeRemedy(Operation operation, MemberChangeParameters change, ClusterStatus status) {
    /** Returns the commands to run, or empty if the operation does not need the lost nodes. */
    Optional<Remedy> without(List<String> lost) {
        if (status.tolerates() <= 0 && isReversibleRebuild(lost)) {
            return Optional.of(ABORT.on(operation.id()).then(Remedy.DOCTOR));
        }
        if (status.voters() == 0 || status.tolerates() < 0) {
            return Optional.of(Remedy.abandonAndDiagnose(operation.id()));
        }
        for (String id : lost) {
            if (isNewNode(id)) {
                return Optional.of(withoutNewNode(id));
            }
        }
        if (lost.stream().anyMatch(this::needsHost)
                || !change.leavingIds().stream().allMatch(this::canRemove)) {
            return Optional.of(Remedy.abandonAndDiagnose(operation.id()));
        }
        return Optional.empty();
    }

    /** Advises starting over with another node, unless the operation has already removed a member. */
    private Remedy withoutNewNode(String id) {
        if (change.leavingIds().stream().anyMatch(old -> status.member(old).isEmpty())) {
            return Remedy.abandonAndDiagnose(operation.id());
        }
        Remedy repeat = REPEAT.instruct("repeat the command with another ID and host");
        return ABANDON.on(operation.id())
                .then(status.member(id).isPresent() ? REMOVE.on(id).then(repeat) : repeat);
    }

    private boolean isNewNode(String id) {
        return change.arrivals().stream().anyMatch(node -> node.id().equals(id) && !node.comesBack());
    }

    /** Returns whether a rebuild has at most set the data aside, so that a rollback returns a voter to the quorum. */
    private boolean isReversibleRebuild(List<String> lost) {
        return operation.steps().stream().skip(1).noneMatch(StepState::isBegun)
                && change.arrivals().stream()
                        .anyMatch(node ->
                                node.comesBack() && node.ran() && node.hasOldData() && !lost.contains(node.id()));
    }

    /** Returns whether a remaining step runs on the node's host, or copies its configuration. */
    private boolean needsHost(String id) {
        return change.joiningIds().contains(id)
                || change.departures().stream().anyMatch(node -> node.id().equals(id) && node.place() != null)
                || change.arrivals().stream()
                        .anyMatch(node -> node.outfit() != null
                                && id.equals(node.outfit().source())
                                && (node.comesBack() || status.member(node.id()).isEmpty()));
    }

    /** Returns whether the other voters, including those that have yet to join, keep quorum without the node. */
    private boolean canRemove(String id) {
        int joining = (int) change.arrivals().stream()
                .filter(node -> !node.nonvoter() && !isVoter(node.id()))
                .count();
        return !isVoter(id)
                || new Quorum(status.voters() + joining - 1)
                        .isReachedBy(status.others(id, NodeStatus::isAnsweringVoter) + joining);
    }

    private boolean isVoter(String id) {
        return status.member(id).filter(NodeStatus::isVoter).isPresent();
    }
}

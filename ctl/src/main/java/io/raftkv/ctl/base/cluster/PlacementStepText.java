package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import java.util.List;

/** Describes the leader's placement decisions. */
public final class PlacementStepText {
    private PlacementStepText() {}

    /** Returns a sentence that names the step and its state. */
    public static String of(PlacementStep step) {
        if (step.action() == null) {
            return "the leader's next step is unknown to this version of raftkvctl";
        }
        String swap = "the swap of " + step.from() + " with " + (step.to() == null ? "a spare" : step.to());
        String state = state(step.reason(), step.remainingMs(), step.members());
        return switch (step.action()) {
            case MOVE_LEADER ->
                "the leadership transfer to " + (step.to() == null ? "another zone" : step.to()) + " " + state;
            case CANCEL_SWAP -> swap + " is being canceled";
            case REPLACE_VOTER, RESTORE_SPREAD, PROMOTE_SPARE, TAKE_OUT_VOTER, FINISH_SWAP -> swap + " " + state;
        };
    }

    /** Returns the predicate of a sentence about a step. */
    static String state(PlacementReason reason, long remainingMs, List<String> causingMembers) {
        String members = String.join(", ", causingMembers);
        String ready = " that is reachable, caught up, not drained or suspended, and has disk space";
        return reason == null
                ? "is pending"
                : switch (reason) {
                    case WAITING_PERIOD -> "begins in " + HumanDuration.format(Duration.ofMillis(remainingMs));
                    case LEASE -> "is waiting for the operation lease";
                    case OPERATION -> "is waiting for an unfinished operation";
                    case NO_READY_SPARE -> "needs a spare" + ready;
                    case NO_READY_VOTER -> "needs a voter there" + ready;
                    case BROKEN_LINK -> "is waiting, because that node has had no recent contact with " + members;
                    case MANUAL_TRANSFER -> "is overridden by 'leader transfer' until the next election";
                    case MEMBERSHIP_CHANGE, MEMBER_FAILED, VOTER_RETURNED -> "is waiting for a member";
                };
    }
}

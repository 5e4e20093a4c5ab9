package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.SwapCause;
import java.util.List;

/** Validates a swap that an operator requests. */
final class RequestedSwap {
    private RequestedSwap() {}

    /** Returns the cause to record. The swap of a failed voter counts as a failure if a member runs version 1.5. */
    static SwapCause check(PlacementState state, String voterId, String spareId) {
        MemberState voter = member(state, voterId);
        MemberState spare = member(state, spareId);
        require(state.placement().unfinishedSwap().isEmpty(), "another swap is unfinished");
        require(voter.votes() && voter.isStaying(), voterId + " is not a voter");
        require(state.spares().contains(spare), spareId + " is not a spare");
        require(
                spare.isReady(),
                spareId
                        + " must be up, caught up and not drained or suspended, have disk space, and have responded to the leader over HTTP, which takes a few seconds after its start");
        SwapCause cause = voter.hasFailed()
                        && !state.membersBelow(SwapCause.OPERATOR.format()).isEmpty()
                ? SwapCause.FAILURE
                : SwapCause.OPERATOR;
        List<String> old = state.membersBelow(cause.format());
        require(
                old.isEmpty(),
                "the agent on " + String.join(", ", old) + " is too old for this swap: upgrade it first");
        return cause;
    }

    private static MemberState member(PlacementState state, String id) {
        return state.member(id).orElseThrow(() -> new ApiException(ErrorCode.NODE_NOT_FOUND, id + " is not a member"));
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new ApiException(ErrorCode.CONFLICT, problem);
        }
    }
}

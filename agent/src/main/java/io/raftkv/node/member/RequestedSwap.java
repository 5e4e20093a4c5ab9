package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;

/** Validates a swap that an operator requests. */
final class RequestedSwap {
    private RequestedSwap() {}

    static void check(PlacementState state, String voterId, String spareId) {
        MemberState voter = member(state, voterId);
        MemberState spare = member(state, spareId);
        require(state.placement().unfinishedSwap().isEmpty(), "another swap is unfinished");
        require(voter.votes() && voter.isStaying(), voterId + " is not a voter");
        require(state.spares().contains(spare), spareId + " is not a spare");
        require(
                spare.isReady(),
                spareId
                        + " must be up, caught up and not drained or suspended, have disk space, and have responded to the leader over HTTP, which takes a few seconds after its start");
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

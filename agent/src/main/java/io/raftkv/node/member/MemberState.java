package io.raftkv.node.member;

import io.raftkv.node.cluster.MemberIntent;
import java.util.List;

/**
 * The leader's knowledge of one member.
 *
 * @param votes whether the member is a voter in the committed configuration
 * @param configured whether the member is in that configuration at all
 * @param heldMillis the time for which {@code health} has not changed in this term
 * @param unreachable the members that do not respond to this member's hellos
 * @param failures the number of recent failures, see {@link FailureCounter}
 */
record MemberState(
        String id,
        MemberIntent intent,
        boolean votes,
        boolean configured,
        MemberHealth health,
        long heldMillis,
        boolean caughtUp,
        List<String> unreachable,
        int failures) {
    boolean hasFailed() {
        return health == MemberHealth.FAILED;
    }

    boolean isStaying() {
        return intent != MemberIntent.LEAVING;
    }

    /** Returns whether the member may gain a vote or leadership. */
    boolean isReady() {
        return health == MemberHealth.STABLE && caughtUp && isStaying();
    }
}

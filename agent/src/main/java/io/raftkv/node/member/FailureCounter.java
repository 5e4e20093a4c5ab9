package io.raftkv.node.member;

import io.raftkv.api.cluster.PlacementRecords.Failures;
import java.util.Map;
import java.util.TreeMap;

/** Counts each member's recent failures, so that a member that keeps failing waits longer for a vote or leadership. */
final class FailureCounter {
    /** Limits the wait to 16 waiting periods. */
    private static final int COUNT_MAX = 5;

    private FailureCounter() {}

    /** Returns the time for which a member must be stable. Each failure after the first doubles it. */
    static long waitMillis(long periodMillis, int failures) {
        return periodMillis << Math.max(0, Math.min(failures, COUNT_MAX) - 1);
    }

    /** Returns the updated counts. An operation's restarts are not failures, and twice the longest wait resets a count. */
    static Map<String, Failures> update(Map<String, Failures> before, PlacementState state) {
        long resetMillis = 2 * waitMillis(state.placement().swapAfterMs(), COUNT_MAX);
        Map<String, Failures> after = new TreeMap<>();
        for (MemberState member : state.members()) {
            Failures known = before.getOrDefault(member.id(), new Failures(0, false));
            if (member.health().compareTo(MemberHealth.UNKNOWN) > 0) {
                known = new Failures(member.heldMillis() < resetMillis ? known.count() : 0, false);
            } else if (!known.ongoing()
                    && state.isConfirmed(member)
                    && state.operatorActivity().isEmpty()) {
                known = new Failures(Math.min(known.count() + 1, COUNT_MAX), true);
            }
            if (known.count() > 0) {
                after.put(member.id(), known);
            }
        }
        return after;
    }
}

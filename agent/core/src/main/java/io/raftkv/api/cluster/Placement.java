package io.raftkv.api.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The members' zones, the spares, and the state of their automatic promotion.
 *
 * @param zones the zone of each member that has one, by node ID
 * @param spares the nonvoters that the leader may promote
 * @param absentSpares the nodes that are not members, and will join as spares
 * @param swapAfterMs the time for which a voter must fail before it is swapped, and a member must be stable before it gains a vote or leadership
 * @param leaderZone the preferred zone for the leader, or {@code null}
 * @param swap the latest swap, or {@code null}
 * @param waiting the reason that a failed voter has not been swapped, or {@code null}; known only to the leader
 * @param next the leader's next step or its reason to wait, or {@code null}; known only to the leader
 */
public record Placement(
        Map<String, String> zones,
        List<String> spares,
        List<String> absentSpares,
        long swapAfterMs,
        String leaderZone,
        VoterSwap swap,
        SwapWait waiting,
        PlacementStep next) {
    public static final Placement NONE = new Placement(
            Map.of(), List.of(), List.of(), PlacementRecords.SWAP_AFTER_DEFAULT.toMillis(), null, null, null, null);

    public Placement {
        absentSpares = absentSpares == null ? List.of() : absentSpares;
    }

    public Optional<VoterSwap> unfinishedSwap() {
        return Optional.ofNullable(swap).filter(latest -> latest.finishedMs() == null);
    }

    /** Returns a copy with the leader's decision. */
    public Placement withNext(PlacementStep step) {
        SwapWait wait = step.action() == PlacementAction.REPLACE_VOTER && step.waits()
                ? new SwapWait(step.from(), step.reason(), step.remainingMs(), step.members())
                : null;
        return new Placement(zones, spares, absentSpares, swapAfterMs, leaderZone, swap, wait, step);
    }
}

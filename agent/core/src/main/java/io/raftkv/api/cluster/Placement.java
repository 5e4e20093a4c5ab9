package io.raftkv.api.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The members' zones, the spares, and the state of their automatic promotion.
 *
 * @param zones the zone of each member that has one, by node ID
 * @param spares the nonvoters that the leader may promote
 * @param swapAfterMs the time for which a voter must fail before it is swapped, or work before leadership returns to it
 * @param leaderZone the preferred zone for the leader, or {@code null}
 * @param swap the latest swap, or {@code null}
 * @param waiting the reason that a failed voter has not been swapped, or {@code null}; known only to the leader
 */
public record Placement(
        Map<String, String> zones,
        List<String> spares,
        long swapAfterMs,
        String leaderZone,
        VoterSwap swap,
        SwapWait waiting) {
    public static final Placement NONE =
            new Placement(Map.of(), List.of(), PlacementRecords.SWAP_AFTER_DEFAULT.toMillis(), null, null, null);

    public Optional<VoterSwap> unfinishedSwap() {
        return Optional.ofNullable(swap).filter(latest -> latest.finishedMs() == null);
    }

    public Placement withWaiting(SwapWait reason) {
        return new Placement(zones, spares, swapAfterMs, leaderZone, swap, reason);
    }
}

package io.raftkv.api;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Quorum arithmetic, shared by the agent and raftkvctl. The caller decides which voters count as available, because
 * that depends on the operation.
 *
 * @param voters the number of configured voters, regardless of their state
 */
public record Quorum(int voters) {
    /** The maximum number of entries that a voter may lag behind the leader and still cover for a voter that leaves. */
    public static final long LAG_MAX = 100;

    /** Returns the number of votes needed to elect a leader or commit an entry. */
    public int majority() {
        return voters / 2 + 1;
    }

    /** Returns the number of voters that may fail when all are available. */
    public int faultTolerance() {
        return Math.max(0, spare(voters));
    }

    /** Returns how many of the available voters may fail. A negative result is the shortfall from quorum. */
    public int spare(long available) {
        return (int) available - majority();
    }

    /** Returns whether the available voters form a quorum. */
    public boolean isReachedBy(long available) {
        return spare(available) >= 0;
    }

    /**
     * Returns the zones whose loss would end the quorum, in alphabetical order.
     *
     * @param zones the zone of each available voter, or {@code null} for a voter without a zone
     */
    public List<String> criticalZones(List<String> zones) {
        return zones.stream()
                .filter(zone -> zone != null && !isReachedBy((long) zones.size() - Collections.frequency(zones, zone)))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns a warning with a remedy if the number of voters is even, and empty otherwise. */
    public Optional<String> evenCountWarning() {
        if (voters == 0 || voters % 2 == 1) {
            return Optional.empty();
        }
        return Optional.of(
                voters == 2
                        ? "2 voters tolerate no failure: quorum requires both; add a third"
                        : voters + " voters tolerate " + faultTolerance()
                                + (faultTolerance() == 1 ? " failure" : " failures") + ", no more than " + (voters - 1)
                                + " would: add or remove one");
    }
}

package io.raftkv.ctl.feature.restore;

import io.raftkv.command.LogPosition;
import java.util.Comparator;
import java.util.List;

/**
 * A member whose data is there, and how far it reaches.
 *
 * @param supersededBy the epoch that the cluster went on under without it; 0 for none that it heard of
 * @param problem what is wrong with it, for people; {@code null} when it is whole
 * @param members that it knows
 */
record Survivor(
        String node,
        String clusterId,
        long epoch,
        SurvivorLogExtent extent,
        SurvivorHealth health,
        long supersededBy,
        String problem,
        List<KnownMember> members) {
    /**
     * Raft §5.4.1: of two logs, the one whose last entry has the later term reaches further, then the longer one.
     */
    static final Comparator<Survivor> BY_LOG_POSITION = Comparator.comparingLong(Survivor::epoch)
            .thenComparing(survivor -> survivor.extent().last());

    public Survivor {
        members = List.copyOf(members);
    }

    boolean isUsable() {
        return health != SurvivorHealth.UNUSABLE;
    }

    boolean hasNewerDataThan(Survivor other) {
        return BY_LOG_POSITION.compare(this, other) > 0;
    }

    /**
     * Whether something else that ends there reaches further. While this member's term is not known, the index
     * decides.
     */
    public boolean isBehind(long otherEpoch, LogPosition otherLast) {
        LogPosition last = extent.term() == 0 ? new LogPosition(otherLast.term(), extent.index()) : extent.last();
        return otherEpoch > epoch || otherEpoch == epoch && otherLast.compareTo(last) > 0;
    }

    /** E.g. {@code index 1234 of term 5, 2026-12-17T03:10:00Z}. */
    public String describePosition() {
        return "index " + extent.index() + (extent.term() == 0 ? "" : " of term " + extent.term())
                + (extent.stamp() == null ? "" : ", " + extent.stamp());
    }
}

package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.command.LogPosition;
import java.util.Comparator;
import java.util.List;

/**
 * A member whose data still exists, with its log position and health.
 *
 * @param higherEpoch a higher epoch that has superseded or suspended the member, or 0
 * @param problem a description of its problem, or {@code null} if it is intact
 * @param members the membership known to this member
 */
public record Survivor(
        String node,
        String clusterId,
        long epoch,
        SurvivorLogExtent extent,
        SurvivorHealth health,
        long higherEpoch,
        String problem,
        List<KnownMember> members) {
    /**
     * Raft §5.4.1: the log whose last entry has the later term is more up to date; with equal terms, the longer log is.
     */
    public static final Comparator<Survivor> BY_LOG_POSITION = Comparator.comparingLong(Survivor::epoch)
            .thenComparing(survivor -> survivor.extent().last());

    public Survivor {
        members = List.copyOf(members);
    }

    public boolean isUsable() {
        return health == SurvivorHealth.WHOLE || health == SurvivorHealth.DEGRADED;
    }

    public boolean canVote() {
        return isUsable() || health == SurvivorHealth.DELETED_BUT_VOTING;
    }

    public boolean losesDataWhenStopped() {
        return health == SurvivorHealth.DELETED || health == SurvivorHealth.DELETED_BUT_VOTING;
    }

    /** Returns the survivor as it counts once the operator has declared an epoch the real one. */
    public Survivor keeping(long keptEpoch) {
        return epoch == keptEpoch || epoch == 0
                ? this
                : new Survivor(
                        node,
                        clusterId,
                        epoch,
                        extent,
                        SurvivorHealth.UNUSABLE,
                        higherEpoch,
                        "it belongs to epoch " + epoch,
                        List.of());
    }

    /** If this member's term is unknown, the index decides. */
    public boolean hasNewerDataThan(Survivor other) {
        return extent.term() == 0 && epoch == other.epoch
                ? extent.index() > other.extent.index()
                : BY_LOG_POSITION.compare(this, other) > 0;
    }

    /**
     * Returns whether the given position is more up to date than this member. If this member's term is unknown, the
     * index decides.
     */
    public boolean isBehind(long otherEpoch, LogPosition otherLast) {
        LogPosition last = extent.term() == 0 ? new LogPosition(otherLast.term(), extent.index()) : extent.last();
        return otherEpoch > epoch || otherEpoch == epoch && otherLast.compareTo(last) > 0;
    }

    /** Formats the log position, such as {@code index 1234 of term 5, 2026-12-17T03:10:00Z}. */
    public String describePosition() {
        return "index " + extent.index() + (extent.term() == 0 ? "" : " of term " + extent.term())
                + (extent.stamp() == null ? "" : ", " + extent.stamp());
    }
}

package io.raftkv.api.cluster;

import io.raftkv.command.Lineage;
import io.raftkv.command.LogPosition;
import io.raftkv.util.Check;

/**
 * A point in one history of a cluster: the end of a backup, or a node's current state.
 *
 * @param stampMillis the highest leader timestamp up to this point
 * @param stateHash the hash of the state at this point, or {@code null} if it is unknown
 */
public record HistoryPoint(
        String clusterId, long epoch, LogPosition position, long stampMillis, String stateHash, Lineage lineage) {

    public HistoryPoint {
        Check.argument(clusterId != null && position != null, "'cluster_id' and 'position' are required");
        lineage = lineage == null ? Lineage.UNKNOWN : lineage;
    }

    /** Returns a point that precedes every history of the epoch, for a cluster that has reported only its epoch. */
    public static HistoryPoint startOfEpoch(String clusterId, long epoch) {
        return new HistoryPoint(clusterId, epoch, LogPosition.START, 0, null, Lineage.UNKNOWN);
    }

    /** Returns whether all evidence agrees that this point is the other point, or earlier in the same log. */
    public boolean leadsTo(HistoryPoint later) {
        return epoch == later.epoch
                && clusterId.equals(later.clusterId)
                && position.index() <= later.position.index()
                && stampMillis <= later.stampMillis
                && !position.contradicts(later.position)
                && !hasOtherStateThan(later)
                && !later.lineage.contradicts(position)
                && !later.lineage.contradicts(lineage);
    }

    /** Returns whether either point leads to the other. */
    public boolean sharesLogWith(HistoryPoint other) {
        return leadsTo(other) || other.leadsTo(this);
    }

    private boolean hasOtherStateThan(HistoryPoint other) {
        return position.equals(other.position)
                && stateHash != null
                && other.stateHash != null
                && !stateHash.equals(other.stateHash);
    }
}

package io.raftkv.raft;

/**
 * The leader's replication progress for one member.
 *
 * @param matchIndex the highest index known to be in the peer's log, possibly only in memory, or 0 if none
 * @param fsyncedIndex the highest index known to be on the peer's disk, or 0 if none
 * @param lastContactMillis milliseconds since the peer last responded, or -1 if it never has
 * @param installing whether the member is receiving a snapshot
 */
public record PeerProgress(long matchIndex, long fsyncedIndex, long lastContactMillis, boolean installing) {
    /** Creates the progress of a member that has fsynced all of its entries. */
    public PeerProgress(long matchIndex, long lastContactMillis, boolean installing) {
        this(matchIndex, matchIndex, lastContactMillis, installing);
    }
}

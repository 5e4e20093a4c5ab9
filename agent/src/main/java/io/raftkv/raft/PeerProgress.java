package io.raftkv.raft;

/**
 * How far a leader has replicated to one member.
 *
 * @param matchIndex highest index known to be on the peer's disk, 0 while none is
 * @param lastContactMillis milliseconds since the peer last answered, -1 if it never did
 * @param installing whether the member is receiving a snapshot
 */
public record PeerProgress(long matchIndex, long lastContactMillis, boolean installing) {}

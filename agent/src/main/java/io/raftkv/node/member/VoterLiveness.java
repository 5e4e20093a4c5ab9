package io.raftkv.node.member;

/**
 * A voter's liveness as seen by the leader.
 *
 * @param lastContactMillis the time since the last response; -1 if the voter never responded, and 0 for the leader
 *     itself
 */
record VoterLiveness(String id, boolean alive, long lastContactMillis) {
    /** Returns a copy marked as not alive, regardless of earlier contact. */
    VoterLiveness asUnresponsive() {
        return new VoterLiveness(id, false, lastContactMillis);
    }
}

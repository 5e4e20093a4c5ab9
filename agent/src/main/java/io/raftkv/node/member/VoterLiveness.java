package io.raftkv.node.member;

/**
 * One voter as the leader sees it.
 *
 * @param lastContactMillis milliseconds since it last answered, -1 if it never did; 0 for the leader itself
 */
record VoterLiveness(String id, boolean alive, long lastContactMillis) {
    /** The same, whatever was heard of it before. */
    VoterLiveness asUnresponsive() {
        return new VoterLiveness(id, false, lastContactMillis);
    }
}

package io.raftkv.api.node;

/**
 * @param tolerates voters that may still fail: on the leader of those that answer it, elsewhere of all in the
 *     configuration
 */
public record RaftStats(
        String state,
        String leader,
        long term,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        long logEntries,
        int voters,
        int nonvoters,
        int tolerates) {}

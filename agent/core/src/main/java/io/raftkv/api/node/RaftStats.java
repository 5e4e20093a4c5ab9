package io.raftkv.api.node;

/**
 * The Raft statistics in {@code GET /stats}.
 *
 * @param tolerates the number of voters that may still fail; the leader counts reachable voters, and other nodes count
 *     all configured voters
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

package io.raftkv.api.node;

import java.util.List;

/**
 * The Raft statistics in {@code GET /stats}.
 *
 * @param tolerates the number of voters that may still fail; the leader counts reachable voters, and other nodes count
 *     all configured voters
 * @param logVoters the voters' Raft addresses at the end of this node's log, which a restarted node knows before it has
 *     a leader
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
        int tolerates,
        List<String> logVoters) {
    public RaftStats {
        logVoters = List.copyOf(logVoters);
    }
}

package io.raftkv.raft;

import java.util.Optional;

/**
 * The current state of the engine. Cheap and without waiting; the fields may be from slightly different moments.
 *
 * @param leader the leader that this node knows of
 */
public record EngineStatus(
        EngineRole role,
        Optional<PeerAddress> leader,
        long term,
        long commitIndex,
        long appliedIndex,
        long lastLogIndex,
        Membership membership) {}

package io.raftkv.raft;

import java.util.Optional;

/**
 * The Raft engine's current state. It is read cheaply and without blocking, so the fields may be from slightly
 * different instants.
 *
 * @param leader the leader known to this node
 */
public record EngineStatus(
        EngineRole role,
        Optional<PeerAddress> leader,
        long term,
        long commitIndex,
        long appliedIndex,
        long lastLogIndex,
        Membership membership) {}

package io.raftkv.api.cluster;

/**
 * The information about another node in one member's replicated state. It may be stale, and is authoritative only if it
 * comes from the leader or from a member that is at least as up to date as the requesting node.
 *
 * @param instanceId the ID of the data directory that joined; {@code null} if none was recorded
 * @param bootId the highest boot ID seen; {@code null} if none was recorded
 * @param removed whether the node ID has a tombstone
 * @param reached the position that the requesting node's log is recorded to have reached, or {@code null}. Never
 *     invalid, because a committed log does not shrink
 */
public record RecordedPeerState(String instanceId, Long bootId, boolean removed, RecordedMatchIndex reached) {}

package io.raftkv.api.cluster;

/**
 * What the replicated state of one member says about another node. It may be out of date. It is final only if it
 * comes from the leader, or from a member that is at least as far as the asking node.
 *
 * @param instanceId of the data directory that became a member, {@code null} if none was recorded
 * @param bootId highest one seen, {@code null} if none was recorded
 * @param removed whether there is a tombstone for the node id
 * @param reached what the log says about the asking node's own log, {@code null} if nothing. Never out of date,
 *     because a log does not get shorter
 */
public record RecordedPeerState(String instanceId, Long bootId, boolean removed, RecordedMatchIndex reached) {}

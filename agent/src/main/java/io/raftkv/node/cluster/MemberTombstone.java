package io.raftkv.node.cluster;

/**
 * Marks a node ID as removed, so that the node cannot rejoin automatically. Stored as JSON under {@code tombstone/<id>}
 * in the system key space, and deleted by an operator's join or a new epoch.
 *
 * @param instanceId the removed data directory's ID, or {@code null} if the node never reported it
 * @param removedMillis the removal time on the leader's clock
 */
public record MemberTombstone(String nodeId, String address, String http, String instanceId, long removedMillis) {}

package io.raftkv.node.cluster;

/**
 * A node id that was removed, as JSON under {@code tombstone/<id>} of the system space. The node cannot rejoin by
 * itself. An operator's join deletes the tombstone, and so does founding a new epoch.
 *
 * @param instanceId of the data directory that was removed, {@code null} if it was never heard
 * @param removedMillis when, by the leader's clock
 */
public record MemberTombstone(String nodeId, String address, String http, String instanceId, long removedMillis) {}

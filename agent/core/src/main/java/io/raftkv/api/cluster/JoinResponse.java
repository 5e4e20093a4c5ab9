package io.raftkv.api.cluster;

/**
 * What the joiner needs in order to start: the cluster's identity and whether it already was a member.
 *
 * @param warning why the node may never get in, {@code null} for nothing
 */
public record JoinResponse(
        String clusterId, long epoch, String nodeId, String suffrage, boolean alreadyMember, String warning) {
    public JoinResponse(String clusterId, long epoch, String nodeId, String suffrage, boolean alreadyMember) {
        this(clusterId, epoch, nodeId, suffrage, alreadyMember, null);
    }
}

package io.raftkv.api.cluster;

/**
 * The response to {@code POST /cluster/join}. Gives the joining node the cluster's identity and its membership status,
 * which it needs in order to start.
 *
 * @param warning a reason that the join may never complete, or {@code null}
 */
public record JoinResponse(
        String clusterId, long epoch, String nodeId, String suffrage, boolean alreadyMember, String warning) {
    public JoinResponse(String clusterId, long epoch, String nodeId, String suffrage, boolean alreadyMember) {
        this(clusterId, epoch, nodeId, suffrage, alreadyMember, null);
    }
}

package io.raftkv.api.cluster;

/**
 * One member as listed by {@code GET /cluster/nodes}.
 *
 * @param suffrage {@code Voter} or {@code Nonvoter}
 * @param http the base URL for clients
 * @param role {@code leader}, {@code follower} or {@code learner}, as far as the responding node knows
 * @param status {@code up}, {@code down}, {@code promoting}, {@code joining}, {@code leaving} or {@code unknown}
 * @param matchIndex the highest log index on the member's disk; known only to the leader
 * @param lag the number of entries behind the leader; known only to the leader
 * @param etcd the URL of the etcd API; {@code null} if the node has no such port
 */
public record NodeView(
        String id,
        String address,
        String suffrage,
        String http,
        String role,
        String status,
        Long matchIndex,
        Long lag,
        String version,
        String etcd) {

    public NodeView(
            String id,
            String address,
            String suffrage,
            String http,
            String role,
            String status,
            Long matchIndex,
            Long lag,
            String version) {
        this(id, address, suffrage, http, role, status, matchIndex, lag, version, null);
    }
}

package io.raftkv.api.cluster;

import java.util.List;

/**
 * The response to {@code GET /cluster/init} and {@code POST /cluster/init}. Only a node that has {@code raft.initial_members} and is not a member yet serves these routes.
 *
 * @param url this node's entry in {@code members}; {@code null} if the node is not listed
 * @param clusterId the cluster whose data is in the data directory; {@code null} if there is no usable data
 * @param empty whether the data directory has neither a snapshot nor a WAL
 */
public record InitStatus(
        String nodeId, String url, List<String> members, String clusterId, long lastIndex, boolean empty) {
    public static final String PATH = "/cluster/init";
    /** The query that requests a bootstrap from restored data. */
    public static final String RESTORED_QUERY = "?restored=true";
}

package io.raftkv.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * The response to {@code GET /cluster/nodes}.
 *
 * @param placement {@code null} if the cluster has no spares, zones or related settings
 */
public record NodesResponse(
        List<NodeView> nodes,
        int count,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RemovedNode> removed,
        Placement placement) {
    public NodesResponse {
        removed = removed == null ? List.of() : List.copyOf(removed);
    }

    public NodesResponse(List<NodeView> nodes, int count, List<RemovedNode> removed) {
        this(nodes, count, removed, null);
    }

    public NodesResponse(List<NodeView> nodes, int count) {
        this(nodes, count, List.of());
    }
}

package io.raftkv.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/** The response to {@code GET /cluster/nodes}. */
public record NodesResponse(
        List<NodeView> nodes,
        int count,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<RemovedNode> removed) {
    public NodesResponse {
        removed = removed == null ? List.of() : List.copyOf(removed);
    }

    public NodesResponse(List<NodeView> nodes, int count) {
        this(nodes, count, List.of());
    }
}

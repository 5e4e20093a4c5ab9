package io.raftkv.api.cluster;

import java.util.List;

/** The response to {@code GET /cluster/nodes}. */
public record NodesResponse(List<NodeView> nodes, int count) {}

package io.raftkv.api.cluster;

import java.util.List;

/** {@code GET /cluster/nodes}. */
public record NodesResponse(List<NodeView> nodes, int count) {}

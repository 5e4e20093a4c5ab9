package io.raftkv.api;

import java.util.List;

/** {@code GET /cluster/nodes}. */
public record NodesResponse(List<NodeView> nodes, int count) {}

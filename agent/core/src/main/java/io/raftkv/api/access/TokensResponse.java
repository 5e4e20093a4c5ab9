package io.raftkv.api.access;

import java.util.List;

/**
 * The response to {@code GET /admin/tokens}, which reflects the responding node's applied state.
 *
 * @param revision the node's revision; a change is active on a node once the node reaches the change's revision
 * @param sinceMs the time at which the node began tracking token use
 */
public record TokensResponse(
        String nodeId,
        String clusterId,
        long revision,
        long sinceMs,
        List<StoredToken> tokens,
        List<JwtRevocation> denied) {}

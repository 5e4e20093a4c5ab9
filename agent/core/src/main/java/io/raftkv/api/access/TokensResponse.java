package io.raftkv.api.access;

import java.util.List;

/**
 * The response to {@code GET /admin/tokens}, which reflects the responding node's applied state.
 *
 * @param revision the node's revision; a change is active on a node once the node reaches the change's revision
 * @param sinceMs the time at which the node began tracking token use
 * @param origins {@code null} unless hashes were requested and the agent records origins
 */
public record TokensResponse(
        String nodeId,
        String clusterId,
        long revision,
        long sinceMs,
        List<StoredToken> tokens,
        List<JwtRevocation> denied,
        List<SecretOrigin> origins) {

    public TokensResponse(
            String nodeId,
            String clusterId,
            long revision,
            long sinceMs,
            List<StoredToken> tokens,
            List<JwtRevocation> denied) {
        this(nodeId, clusterId, revision, sinceMs, tokens, denied, null);
    }
}

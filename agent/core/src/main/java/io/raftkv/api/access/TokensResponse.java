package io.raftkv.api.access;

import java.util.List;

/**
 * {@code GET /admin/tokens}: what the node that answers has applied.
 *
 * @param revision of its state: a change is in force on a node that has reached the revision of the change
 * @param sinceMs when it began to notice which tokens are used
 */
public record TokensResponse(
        String nodeId,
        String clusterId,
        long revision,
        long sinceMs,
        List<StoredToken> tokens,
        List<JwtRevocation> denied) {}

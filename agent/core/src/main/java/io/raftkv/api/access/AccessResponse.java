package io.raftkv.api.access;

import java.util.List;

/**
 * {@code GET /admin/access}: what protects the ports of one node.
 *
 * @param certificates one for each port that has TLS
 * @param unprotected who was served, and would not be once the node is closed; the latest first. Empty on a node that is
 *     not changing over
 * @param watchedMs for how long this node has looked out for them, which is since its start; 0 if it does not
 */
public record AccessResponse(
        String nodeId, List<CertificateInUse> certificates, List<InsecureRequestSummary> unprotected, long watchedMs) {
    public AccessResponse {
        certificates = List.copyOf(certificates);
        unprotected = unprotected == null ? List.of() : List.copyOf(unprotected);
    }
}

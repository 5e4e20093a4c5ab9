package io.raftkv.api.access;

import java.util.List;

/**
 * The response to {@code GET /admin/access}, which describes the security of one node's ports.
 *
 * @param certificates one certificate for each port that uses TLS
 * @param unprotected the clients that were served but would be rejected once the node is secured, most recent first;
 *     empty unless an access migration is in progress
 * @param watchedMs how long the node has tracked such clients, which is since it started; 0 if it does not track them
 */
public record AccessResponse(
        String nodeId, List<CertificateInUse> certificates, List<InsecureRequestSummary> unprotected, long watchedMs) {
    public AccessResponse {
        certificates = List.copyOf(certificates);
        unprotected = List.copyOf(unprotected);
    }
}

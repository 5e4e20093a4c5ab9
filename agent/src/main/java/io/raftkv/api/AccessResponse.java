package io.raftkv.api;

import java.util.List;

/**
 * {@code GET /admin/access}: what protects the ports of one node.
 *
 * @param certificates one for each port that has TLS
 */
public record AccessResponse(String nodeId, List<CertificateInUse> certificates) {
    public AccessResponse {
        certificates = List.copyOf(certificates);
    }

    /**
     * What new connections to a port are shown, whatever its file holds by now.
     *
     * @param port {@code http} or {@code raft}
     * @param sha256 of the certificate, in hexadecimal
     * @param problem why what is in the files now is not in use; {@code null} if it is
     */
    public record CertificateInUse(
            String port,
            String file,
            String sha256,
            String issuer,
            List<String> names,
            long notAfterMs,
            String problem) {
        public CertificateInUse {
            names = List.copyOf(names);
        }
    }
}

package io.raftkv.api;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;

/**
 * {@code GET /admin/access}: what protects the ports of one node.
 *
 * @param certificates one for each port that has TLS
 * @param unprotected who was served, and would not be once the node is closed; the latest first. Empty on a node that is
 *     not changing over
 * @param watchedMs for how long this node has looked out for them, which is since its start; 0 if it does not
 */
public record AccessResponse(
        String nodeId, List<CertificateInUse> certificates, List<Unprotected> unprotected, long watchedMs) {
    public AccessResponse {
        certificates = List.copyOf(certificates);
        unprotected = unprotected == null ? List.of() : List.copyOf(unprotected);
    }

    /** What keeps a request from being served by a closed node. */
    public enum Lack {
        TLS,
        CREDENTIALS,
        /** The client tried TLS and gave up or was refused, mostly because it does not know the CA. */
        HANDSHAKE;

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Requests of one kind.
     *
     * @param address of the client, without its port
     * @param route as in {@code GET /keys/{key}}; {@code null} for a handshake
     * @param program the beginning of its {@code User-Agent}; {@code null} if it named none
     * @param token name of the token, or {@code sub} of the JWT, that came without TLS; otherwise {@code null}
     * @param agoMs since the last one
     */
    public record Unprotected(
            String address, List<Lack> lacks, String route, String program, String token, long count, long agoMs) {
        public Unprotected {
            lacks = List.copyOf(lacks);
        }
    }

    /**
     * What new connections to a port are shown, whatever its file holds by now.
     *
     * @param port {@code http} or {@code raft}
     * @param sha256 of the certificate, in hexadecimal
     * @param caFile {@code null} where the port trusts the CAs of the JVM
     * @param trusted the SHA-256 of each CA that the port has read from that file
     * @param problem why what is in the files now is not in use; {@code null} if it is
     * @param firstToExpire the leaf, intermediate or root that expires first; {@code null} from an older agent
     * @param warnings reasons why peers may reject the active certificate
     */
    public record CertificateInUse(
            String port,
            String file,
            String sha256,
            String issuer,
            List<String> names,
            long notAfterMs,
            String caFile,
            List<String> trusted,
            String problem,
            CertificateValidity firstToExpire,
            List<String> warnings) {
        public CertificateInUse {
            names = List.copyOf(names);
            trusted = trusted == null ? List.of() : List.copyOf(trusted);
            warnings = warnings == null ? List.of() : List.copyOf(warnings);
        }
    }
}

package io.raftkv.api.access;

import java.util.List;

/**
 * The certificate that a port presents to new connections, which may differ from the one on disk.
 *
 * @param port {@code http} or {@code raft}
 * @param sha256 the certificate's fingerprint, in hexadecimal
 * @param caFile {@code null} if the port uses the JVM's trust store
 * @param trusted the SHA-256 of each CA loaded from the CA file
 * @param problem the reason that the current files are not in use; {@code null} if they are
 * @param firstToExpire the leaf, intermediate or root that expires first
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
        trusted = List.copyOf(trusted);
        warnings = List.copyOf(warnings);
    }
}

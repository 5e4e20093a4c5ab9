package io.raftkv.api.access;

import java.util.List;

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

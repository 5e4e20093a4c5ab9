package io.raftkv.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides whether changed files may replace a port's active credentials. They must not be worse than the active ones.
 * A defect that both share is tolerated, so that a node that started with a warning can still renew its certificate.
 */
final class CertificateReloadValidator {
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

    private CertificateReloadValidator() {}

    /**
     * Reads and validates the changed files.
     *
     * @throws IOException with the reason why the active credentials must be kept
     */
    static TlsCredentials read(PortTlsFiles files, TlsCredentials active) throws IOException {
        for (Path file : files.all()) {
            Optional<String> truncation = PemFiles.truncation(file);
            if (truncation.isPresent()) {
                throw new IOException(truncation.get());
            }
        }
        TlsCredentials next = TlsCredentials.read(files);
        List<CertificateDefectKind> tolerated =
                defects(files, active).stream().map(CertificateDefect::kind).toList();
        for (CertificateDefect defect : defects(files, next)) {
            if (!tolerated.contains(defect.kind())) {
                throw new IOException(defect.message());
            }
        }
        if (!files.usage().raftPort()) {
            requireIntermediate(files, active, next);
            if (tolerated.contains(CertificateDefectKind.WRONG_NAME)) {
                requireKnownName(files, active, next);
            }
        }
        return next;
    }

    private static List<CertificateDefect> defects(PortTlsFiles files, TlsCredentials credentials) {
        return CertificateValidator.defects(files, credentials.chain(), credentials.authorities());
    }

    /**
     * Rejects a chain that has lost its intermediate certificate. Clients usually have only the root, even if the node
     * has no CA file or one that includes the intermediate.
     */
    private static void requireIntermediate(PortTlsFiles files, TlsCredentials active, TlsCredentials next)
            throws IOException {
        boolean dropped = next.chain().certificates().size() == 1
                && CertificateChain.issuerOf(next.certificate(), active.chain().certificates())
                        .filter(issuer -> !CertificateChain.isSelfSigned(issuer))
                        .isPresent();
        if (dropped && !next.chain().reachesRootIn(KeyStores.orSystemAuthorities(next.authorities()))) {
            throw new IOException(files.certificate() + " no longer contains the intermediate certificate '"
                    + CertificateNames.issuer(next.certificate()) + "': append it to the file");
        }
    }

    /** If the active certificate lacks the advertised host, clients must be using one of its other names. */
    private static void requireKnownName(PortTlsFiles files, TlsCredentials active, TlsCredentials next)
            throws IOException {
        CertificateNames before = CertificateNames.of(active.certificate());
        CertificateNames after = CertificateNames.of(next.certificate());
        List<String> used =
                before.names().stream().filter(name -> !LOOPBACK.contains(name)).toList();
        for (String name :
                Stream.concat(used.stream(), files.usage().host().stream()).toList()) {
            if (after.matches(name)) {
                return;
            }
        }
        if (!used.isEmpty()) {
            throw new IOException(files.certificate() + " is for " + after + ", but the active certificate is for "
                    + before + ": install this node's certificate, or restart the node if the change is intended");
        }
    }
}

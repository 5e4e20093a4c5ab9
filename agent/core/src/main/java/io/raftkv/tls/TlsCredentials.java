package io.raftkv.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The validated contents of a port's files, ready for connections.
 *
 * @param authorities empty if no CA file is configured, in which case the system's CAs apply
 * @param firstToExpire the leaf, intermediate or root certificate that expires first
 * @param warnings defects that did not prevent the files from being used
 */
public record TlsCredentials(
        CertificateChain chain,
        List<X509Certificate> authorities,
        X509Certificate firstToExpire,
        List<String> warnings,
        SSLContext context) {
    /** The TLS versions that a node supports. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    public TlsCredentials {
        authorities = List.copyOf(authorities);
        warnings = List.copyOf(warnings);
    }

    /**
     * Reads and validates a port's files.
     *
     * @throws IOException if a file is missing or damaged, or the certificate has a fatal defect
     */
    public static TlsCredentials read(PortTlsFiles files) throws IOException {
        List<X509Certificate> unsorted = PemFiles.certificates(files.certificate());
        PrivateKey privateKey = PemFiles.privateKey(files.key());
        List<X509Certificate> authorities =
                files.ca().isPresent() ? PemFiles.certificates(files.ca().get()) : List.of();
        CertificateChain chain = CertificateChain.of(unsorted, privateKey)
                .orElseThrow(() -> new IOException(PemFiles.keyMismatch(files.certificate(), files.key())));
        List<String> warnings = new ArrayList<>();
        for (Path file : files.all()) {
            PemFiles.truncation(file).ifPresent(warnings::add);
        }
        for (CertificateDefect defect : CertificateValidator.defects(files, chain, authorities)) {
            if (defect.severity() == CertificateDefectSeverity.FATAL) {
                throw new IOException(defect.message());
            }
            if (defect.severity() == CertificateDefectSeverity.WARNING) {
                warnings.add(defect.message());
            }
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    KeyStores.keyManagers(chain, privateKey),
                    authorities.isEmpty() ? null : trustManagers(files.usage(), chain, authorities),
                    null);
            X509Certificate firstToExpire = chain.firstToExpire(KeyStores.orSystemAuthorities(authorities));
            return new TlsCredentials(chain, authorities, firstToExpire, warnings, context);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS with " + files.certificate() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the node's own certificate. */
    public X509Certificate certificate() {
        return chain.leaf();
    }

    private static TrustManager[] trustManagers(
            CertificateRequirements usage, CertificateChain chain, List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        List<X509Certificate> trusted = new ArrayList<>(authorities);
        if (usage.raftPort()) {
            // Members that share one certificate accept each other, even if it lacks clientAuth.
            trusted.add(chain.leaf());
        }
        X509ExtendedTrustManager caTrustManager = KeyStores.trustManager(trusted);
        return new TrustManager[] {
            usage.peerName().map(name -> name.restrict(caTrustManager)).orElse(caTrustManager)
        };
    }
}

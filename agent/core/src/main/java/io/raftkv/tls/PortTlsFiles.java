package io.raftkv.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files of one port.
 *
 * @param certificate the node's certificate and its intermediates, in any order
 * @param key may be the same file
 */
public record PortTlsFiles(Path certificate, Path key, Optional<Path> ca, CertificateUsage usage) {
    public static PortTlsFiles ofHttp(Path certificate, Path key, Optional<Path> ca) {
        return new PortTlsFiles(certificate, key, ca, CertificateUsage.http());
    }

    public static PortTlsFiles ofRaft(Path certificate, Path key, Path ca, Optional<PeerName> peerName) {
        return new PortTlsFiles(certificate, key, Optional.of(ca), CertificateUsage.raft(peerName));
    }

    List<Path> all() {
        return Stream.concat(Stream.of(certificate, key), ca.stream())
                .distinct()
                .toList();
    }

    /**
     * Reads and validates the files.
     *
     * @throws IOException if a file is missing or damaged, or the certificate has a fatal defect
     */
    public TlsCredentials read() throws IOException {
        List<X509Certificate> unsorted = PemFiles.certificates(certificate);
        PrivateKey privateKey = PemFiles.privateKey(key);
        List<X509Certificate> authorities = ca.isPresent() ? PemFiles.certificates(ca.get()) : List.of();
        CertificateChain chain = CertificateChain.of(unsorted, privateKey)
                .orElseThrow(() -> new IOException(PemFiles.keyMismatch(certificate, key)));
        List<String> warnings = new ArrayList<>();
        for (Path file : all()) {
            PemFiles.truncation(file).ifPresent(warnings::add);
        }
        for (CertificateDefect defect : CertificateValidator.defects(this, chain, authorities)) {
            if (defect.severity() == CertificateDefectSeverity.FATAL) {
                throw new IOException(defect.message());
            }
            if (defect.severity() == CertificateDefectSeverity.WARNING) {
                warnings.add(defect.message());
            }
        }
        return TlsCredentials.of(this, chain, privateKey, authorities, warnings);
    }
}

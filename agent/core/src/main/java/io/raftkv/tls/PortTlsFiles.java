package io.raftkv.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files of one port.
 *
 * @param certificate the node's certificate and its intermediates, in any order
 * @param key may be the same file
 */
public record PortTlsFiles(Path certificate, Path key, Optional<Path> ca, CertificateRequirements usage) {
    public static PortTlsFiles ofHttp(Path certificate, Path key, Optional<Path> ca) {
        return new PortTlsFiles(certificate, key, ca, CertificateRequirements.http());
    }

    public static PortTlsFiles ofRaft(Path certificate, Path key, Path ca, Optional<PeerName> peerName) {
        return new PortTlsFiles(certificate, key, Optional.of(ca), CertificateRequirements.raft(peerName));
    }

    List<Path> all() {
        return Stream.concat(Stream.of(certificate, key), ca.stream())
                .distinct()
                .toList();
    }
}

package io.raftkv.tls;

import java.util.Optional;

/**
 * Describes how a port uses its certificate, which determines what the certificate must contain.
 *
 * @param raftPort whether this is the Raft port rather than the HTTP port
 * @param clustered whether other members connect to the port, and verify it with the same CAs
 * @param mutual whether this node also presents the certificate as a client of other members
 * @param host the advertised host of the HTTP port
 */
public record CertificateRequirements(
        boolean raftPort, boolean clustered, boolean mutual, Optional<String> host, Optional<PeerName> peerName) {
    public static CertificateRequirements http(String host, boolean clustered, boolean clientAuth) {
        return new CertificateRequirements(
                false, clustered, clustered && clientAuth, Optional.of(host), Optional.empty());
    }

    /** Returns the usage of an HTTP port whose clients are unknown. */
    public static CertificateRequirements http() {
        return new CertificateRequirements(false, false, false, Optional.empty(), Optional.empty());
    }

    public static CertificateRequirements raft(Optional<PeerName> peerName) {
        return new CertificateRequirements(true, true, true, Optional.empty(), peerName);
    }
}

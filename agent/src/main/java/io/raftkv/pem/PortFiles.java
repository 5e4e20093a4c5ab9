package io.raftkv.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files of one port, and what they have to hold.
 *
 * @param certificate of the node, with its chain
 * @param key may be the same file
 * @param members whether it is the Raft port, where the others judge this node by the same CA
 */
public record PortFiles(Path certificate, Path key, Optional<Path> ca, boolean members, Optional<PeerName> peerName) {
    private static final String AS_CLIENT = "1.3.6.1.5.5.7.3.2";
    private static final String FOR_ANY_USE = "2.5.29.37.0";

    public static PortFiles ofHttp(Path certificate, Path key, Optional<Path> ca) {
        return new PortFiles(certificate, key, ca, false, Optional.empty());
    }

    public static PortFiles ofMembers(Path certificate, Path key, Path ca, Optional<PeerName> peerName) {
        return new PortFiles(certificate, key, Optional.of(ca), true, peerName);
    }

    List<Path> all() {
        return Stream.concat(Stream.of(certificate, key), ca.stream())
                .distinct()
                .toList();
    }

    /** @throws IOException if a file is missing or damaged, or they do not fit each other */
    Credentials read() throws IOException {
        List<X509Certificate> chain = PemFiles.certificates(certificate);
        PrivateKey secret = PemFiles.privateKey(key);
        List<X509Certificate> authorities = ca.isPresent() ? PemFiles.certificates(ca.get()) : List.of();
        X509Certificate own = chain.get(0);
        if (!PemFiles.isPair(own, secret)) {
            throw new IOException(key + " does not belong to the certificate in " + certificate);
        }
        if (own.getNotAfter().toInstant().isBefore(Instant.now())) {
            throw new IOException(
                    certificate + " expired at " + own.getNotAfter().toInstant());
        }
        Optional<String> objection = peerName.flatMap(name -> name.objectionTo(own));
        if (objection.isPresent()) {
            throw new IOException(certificate + " " + objection.get());
        }
        Credentials read = Credentials.of(this, chain, secret, authorities);
        if (members) {
            requireBegun(own);
            requireSigned(read);
        }
        return read;
    }

    /** Asks more than a start does: something works already, and must not give way to what others would refuse. */
    Credentials readInPlaceOf(Credentials inUse) throws IOException {
        for (Path file : all()) {
            PemFiles.requireWhole(file);
        }
        Credentials next = read();
        requireBegun(next.certificate());
        if (isSigned(inUse)) {
            requireSigned(next);
        }
        if (members && servesClients(inUse.certificate()) && !servesClients(next.certificate())) {
            throw new IOException(certificate
                    + " is not made for clients (extended key usage clientAuth), but members call each other");
        }
        return next;
    }

    private void requireBegun(X509Certificate own) throws IOException {
        if (own.getNotBefore().toInstant().isAfter(Instant.now())) {
            throw new IOException(
                    certificate + " is valid only from " + own.getNotBefore().toInstant() + " on");
        }
    }

    private void requireSigned(Credentials read) throws IOException {
        if (!isSigned(read)) {
            throw new IOException(certificate + " is not signed by any CA in " + ca.orElseThrow());
        }
    }

    /** The chain may go on beyond a CA of the file, for clients that know only an earlier one. */
    private static boolean isSigned(Credentials read) {
        return read.chain().stream().anyMatch(link -> PemFiles.isSigned(link, read.authorities()));
    }

    private boolean servesClients(X509Certificate own) throws IOException {
        try {
            List<String> uses = own.getExtendedKeyUsage();
            return uses == null || uses.contains(AS_CLIENT) || uses.contains(FOR_ANY_USE);
        } catch (CertificateParsingException e) {
            throw new IOException(certificate + " is damaged: " + e.getMessage(), e);
        }
    }
}

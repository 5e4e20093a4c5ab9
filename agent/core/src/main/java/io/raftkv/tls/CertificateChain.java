package io.raftkv.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The certificates of a file, sorted into the order that TLS requires.
 *
 * @param certificates the leaf first, and each certificate followed by its issuer
 * @param unused the file's other certificates, which are not sent to peers
 */
public record CertificateChain(List<X509Certificate> certificates, List<X509Certificate> unused) {
    /** Earliest expiry first. A CA precedes a leaf that expires with it, because renewing the leaf would not help. */
    public static final Comparator<X509Certificate> BY_EXPIRY =
            Comparator.comparing(X509Certificate::getNotAfter).thenComparing(X509Certificate::getNotBefore);

    public CertificateChain {
        certificates = List.copyOf(certificates);
        unused = List.copyOf(unused);
    }

    /** Sorts certificates whose private key is not available. The leaf is the certificate that issued no other. */
    public static CertificateChain of(List<X509Certificate> unsorted) {
        Comparator<X509Certificate> leafFirst = Comparator.comparing(CertificateChain::isCa)
                .thenComparing(each -> unsorted.stream().anyMatch(other -> !other.equals(each) && issued(each, other)));
        return startingAt(Collections.min(unsorted, leafFirst), unsorted);
    }

    /** Returns the chain of the certificate that matches a private key, or nothing if no certificate matches. */
    public static Optional<CertificateChain> of(List<X509Certificate> unsorted, PrivateKey key) {
        return unsorted.stream()
                .filter(each -> PemFiles.isPair(each, key))
                .findFirst()
                .map(leaf -> startingAt(leaf, unsorted));
    }

    /** Links certificates by name, so that a signature algorithm that only the clients support does not cut the chain. */
    private static CertificateChain startingAt(X509Certificate leaf, List<X509Certificate> unsorted) {
        List<X509Certificate> chain = new ArrayList<>();
        List<X509Certificate> rest =
                new ArrayList<>(unsorted.stream().distinct().toList());
        Optional<X509Certificate> next = Optional.of(leaf);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            rest.remove(last);
            next = isSelfSigned(last)
                    ? Optional.empty()
                    : issuerOf(last, rest).or(() -> namedAsIssuer(last, rest).findFirst());
        }
        return new CertificateChain(chain, rest);
    }

    public X509Certificate leaf() {
        return certificates.get(0);
    }

    /**
     * Returns the certificates that a peer with these CAs depends on, from the leaf to the first trusted root. Cross
     * certificates beyond that root serve only clients of an earlier CA, and may expire.
     */
    List<X509Certificate> pathTo(List<X509Certificate> authorities) {
        List<X509Certificate> path = new ArrayList<>();
        for (X509Certificate link : certificates) {
            path.add(link);
            Optional<X509Certificate> root = rootOf(link, authorities);
            if (root.isPresent()) {
                path.add(root.get());
                return path.stream().distinct().toList();
            }
        }
        issuerOf(path.get(path.size() - 1), authorities)
                .ifPresent(issuer -> path.addAll(startingAt(issuer, authorities).certificates()));
        return path.stream().distinct().toList();
    }

    /** Returns the certificate whose expiry invalidates the chain first. It may be one of the CAs. */
    public X509Certificate firstToExpire(List<X509Certificate> authorities) {
        return Collections.min(pathTo(authorities), BY_EXPIRY);
    }

    /** Returns whether the chain has every intermediate certificate up to a root among these CAs. */
    boolean reachesRootIn(List<X509Certificate> authorities) {
        return certificates.stream().anyMatch(link -> rootOf(link, authorities).isPresent());
    }

    private static Optional<X509Certificate> rootOf(X509Certificate link, List<X509Certificate> authorities) {
        return issuerOf(
                link,
                namedAsIssuer(link, authorities)
                        .filter(CertificateChain::isSelfSigned)
                        .toList());
    }

    /** Among several certificates of one CA, prefers one that is valid now, then a cross certificate, then the newest. */
    static Optional<X509Certificate> issuerOf(X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(each -> issued(each, certificate))
                .max(Comparator.comparing(CertificateChain::isValidNow)
                        .thenComparing(each -> !isSelfSigned(each))
                        .thenComparing(BY_EXPIRY));
    }

    private static Stream<X509Certificate> namedAsIssuer(
            X509Certificate certificate, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(each -> each.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()));
    }

    static boolean issued(X509Certificate issuer, X509Certificate certificate) {
        return issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())
                && PemFiles.isSignedByAny(certificate, List.of(issuer));
    }

    static boolean isSelfSigned(X509Certificate certificate) {
        return issued(certificate, certificate);
    }

    static boolean isCa(X509Certificate certificate) {
        return certificate.getBasicConstraints() >= 0;
    }

    private static boolean isValidNow(X509Certificate certificate) {
        Instant now = Instant.now();
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }
}

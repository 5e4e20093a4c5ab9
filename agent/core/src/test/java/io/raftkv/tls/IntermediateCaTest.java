package io.raftkv.tls;

import static io.raftkv.tls.TestAuthority.days;
import static io.raftkv.tls.TestAuthority.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests startup and reloading with a certificate that an intermediate CA issued. {@code issuing} is that CA's name and
 * key, and {@code intermediate} and {@code expired} are certificates for it that the root signed. {@code days} takes a
 * validity period in days from now.
 */
final class IntermediateCaTest {
    private static final String HOST = "kv.corp";

    private final IssuedCertificate root = days(-9, 900).authority("root");
    private final IssuedCertificate issuing = days(-9, 900).authority("issuing");
    private final X509Certificate intermediate = days(-9, 800).crossSign(root, issuing.certificate());
    private final X509Certificate expired = days(-9, -1).crossSign(root, issuing.certificate());
    private final IssuedCertificate leaf = leafFor(HOST, "localhost");

    @TempDir
    private Path directory;

    @Test
    void shouldSortTheChainAndSkipDuplicatesAndReplacedIntermediates() throws IOException {
        X509Certificate nodeCertificate = leaf.certificate();
        X509Certificate rootCertificate = root.certificate();
        for (List<X509Certificate> order : List.of(
                List.of(nodeCertificate, rootCertificate, intermediate),
                List.of(rootCertificate, intermediate, nodeCertificate),
                List.of(intermediate, nodeCertificate, rootCertificate),
                List.of(nodeCertificate, nodeCertificate, expired, intermediate, rootCertificate, intermediate))) {
            put(node(), text(order) + PemFiles.text(leaf.key()));

            TlsCredentials read = TlsCredentials.read(raft(rootCertificate));

            assertThat(read.chain().certificates()).containsExactly(nodeCertificate, intermediate, rootCertificate);
            assertThat(read.warnings()).isEmpty();
            assertThat(CertificateChain.of(order)).isEqualTo(read.chain());
        }
    }

    @Test
    void shouldKeepTheActiveCertificateWhenARenewalIsBrokenWhateverTheCaFileContains() throws IOException {
        for (List<X509Certificate> authorities : List.of(
                List.<X509Certificate>of(), List.of(root.certificate()), List.of(root.certificate(), intermediate))) {
            install(leaf, intermediate);
            CertificateReloader reloader = new CertificateReloader(http(HOST, authorities));
            IssuedCertificate next = leafFor(HOST);

            assertRejected(reloader, "'other' did not sign", next, intermediateNamed("other"));
            assertRejected(reloader, "'issuing' did not sign", next, intermediateNamed("issuing"));
            assertRejected(reloader, "'issuing', which expired at", next, expired);
            assertRejected(reloader, "intermediate", next);
            assertRejected(
                    reloader, "not for this node's advertised host", leafFor("web.corp", "localhost"), intermediate);
            assertRejected(reloader, "serverAuth", days(-1, 30).issueClient(issuing, HOST), intermediate);
            assertAccepted(reloader, next, intermediate);
        }
    }

    @Test
    void shouldRequireAKnownNameWhenTheCertificateNeverHadTheAdvertisedHost() throws IOException {
        install(leaf, intermediate);
        CertificateReloader reloader = new CertificateReloader(http("container", List.of()));

        assertThat(reloader.current().warnings()).isEmpty();
        assertRejected(
                reloader, "the active certificate is for kv.corp", leafFor("web.corp", "localhost"), intermediate);
        assertAccepted(reloader, leafFor(HOST, "new.corp"), intermediate);
    }

    @Test
    void shouldRejectAnIssuerThatIsNotACa() throws IOException {
        install(leaf, intermediate);
        CertificateReloader reloader = new CertificateReloader(raft(root.certificate()));
        IssuedCertificate server = days(-1, 30).issueNode(root, "server", List.of("web.corp"));

        assertRejected(
                reloader,
                "fails path validation",
                days(-1, 30).issueNode(server, "node", List.of(HOST)),
                server.certificate());
    }

    @Test
    void shouldStartAndRenewWithAWarningIfTheIntermediateIsExpiredOrHasAnotherKey() throws IOException {
        for (X509Certificate defective : List.of(expired, intermediateNamed("issuing"))) {
            install(leaf, defective);
            CertificateReloader reloader = new CertificateReloader(raft(root.certificate()));

            assertThat(reloader.current().warnings()).singleElement().asString().contains("'issuing'");
            assertAccepted(reloader, leafFor(HOST), defective);
            assertAccepted(reloader, leafFor(HOST), intermediate);
            assertThat(reloader.current().warnings()).isEmpty();
        }
    }

    @Test
    void shouldNotStartWithAnUnrelatedIntermediate() throws IOException {
        install(leaf, intermediateNamed("other"));

        assertThatThrownBy(() -> TlsCredentials.read(raft(root.certificate())))
                .hasMessageContaining("has a broken chain");
    }

    @Test
    void shouldFindTheEarliestExpiryInTheCertificateFileAndInTheCaFile() throws IOException {
        X509Certificate expiring = days(-9, 2).crossSign(root, issuing.certificate());
        X509Certificate expiringRoot = days(-9, 1).crossSign(root, root.certificate());

        install(leaf, expiring);
        assertThat(TlsCredentials.read(raft(root.certificate())).firstToExpire())
                .isEqualTo(expiring);
        assertThat(TlsCredentials.read(raft(expiringRoot)).firstToExpire()).isEqualTo(expiringRoot);
        assertThat(TlsCredentials.read(raft(expiringRoot, root.certificate())).firstToExpire())
                .isEqualTo(expiring);
        install(leaf);
        assertThat(TlsCredentials.read(raft(root.certificate(), expiring)).firstToExpire())
                .isEqualTo(expiring);
    }

    @Test
    void shouldSendButNotDependOnTheCrossCertificateOfARotatedCa() throws IOException {
        install(leaf, expired);
        CertificateReloader reloader =
                new CertificateReloader(http(HOST, List.of(root.certificate(), issuing.certificate())));

        assertThat(reloader.current().chain().certificates()).contains(expired);
        assertThat(reloader.current().firstToExpire()).isEqualTo(leaf.certificate());
        assertThat(reloader.current().warnings()).isEmpty();
        assertAccepted(reloader, leafFor(HOST));
    }

    @Test
    void shouldWarnAboutATruncatedIntermediateAtAStart() throws IOException {
        put(node(), leaf.pem() + PemFiles.text(intermediate).substring(0, 100));

        assertThat(TlsCredentials.read(http(HOST, List.of())).warnings())
                .singleElement()
                .asString()
                .contains("is not complete");
    }

    private void assertRejected(
            CertificateReloader reloader, String reason, IssuedCertificate next, X509Certificate... chain)
            throws IOException {
        TlsCredentials before = reloader.current();
        reload(reloader, next, chain);
        assertThat(reloader.problem().orElse("accepted")).contains(node().toString(), reason);
        assertThat(reloader.current()).isSameAs(before);
    }

    private void assertAccepted(CertificateReloader reloader, IssuedCertificate next, X509Certificate... chain)
            throws IOException {
        reload(reloader, next, chain);
        assertThat(reloader.problem()).isEmpty();
        assertThat(reloader.current().certificate()).isEqualTo(next.certificate());
    }

    /** Polls twice, because the reloader waits until changed files are stable. */
    private void reload(CertificateReloader reloader, IssuedCertificate next, X509Certificate... chain)
            throws IOException {
        install(next, chain);
        reloader.reloadIfChanged();
        reloader.reloadIfChanged();
    }

    private IssuedCertificate leafFor(String... hosts) {
        return days(-1, 365).issueNode(issuing, "node", List.of(hosts));
    }

    /** Returns an intermediate with a new key, which therefore did not sign the leaf even if its name is the same. */
    private X509Certificate intermediateNamed(String name) {
        return days(-9, 800).crossSign(root, days(-9, 800).authority(name).certificate());
    }

    private void install(IssuedCertificate nodeCertificate, X509Certificate... chain) throws IOException {
        put(node(), nodeCertificate.pem() + text(List.of(chain)));
    }

    private PortTlsFiles http(String host, List<X509Certificate> authorities) throws IOException {
        Optional<Path> ca = authorities.isEmpty() ? Optional.empty() : Optional.of(caFile(authorities));
        return new PortTlsFiles(node(), node(), ca, CertificateRequirements.http(host, false, false));
    }

    private PortTlsFiles raft(X509Certificate... authorities) throws IOException {
        return PortTlsFiles.ofRaft(node(), node(), caFile(List.of(authorities)), Optional.empty());
    }

    private Path caFile(List<X509Certificate> authorities) throws IOException {
        return put(directory.resolve("ca.pem"), text(authorities));
    }

    private Path node() {
        return directory.resolve("node.pem");
    }

    private static String text(List<X509Certificate> certificates) {
        return certificates.stream().map(PemFiles::text).collect(Collectors.joining());
    }
}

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

/** Starts and reloads with certificates from a CA that has a root and an intermediate. */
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
        X509Certificate own = leaf.certificate();
        X509Certificate top = root.certificate();
        for (List<X509Certificate> order : List.of(
                List.of(own, top, intermediate),
                List.of(top, intermediate, own),
                List.of(intermediate, own, top),
                List.of(own, own, expired, intermediate, top, intermediate))) {
            put(node(), text(order) + PemFiles.text(leaf.key()));

            TlsCredentials read = TlsCredentials.read(raft(top));

            assertThat(read.chain().certificates()).containsExactly(own, intermediate, top);
            assertThat(read.warnings()).isEmpty();
            assertThat(CertificateChain.of(order)).isEqualTo(read.chain());
        }
    }

    @Test
    void shouldKeepTheActiveCertificateWhenARenewalIsBrokenWhateverTheCaFileContains() throws IOException {
        for (List<X509Certificate> authorities : List.of(
                List.<X509Certificate>of(), List.of(root.certificate()), List.of(root.certificate(), intermediate))) {
            install(leaf, intermediate);
            CertificateReloader port = new CertificateReloader(http(HOST, authorities));
            IssuedCertificate next = leafFor(HOST);

            assertRejected(port, "'other' did not sign", next, intermediateNamed("other"));
            assertRejected(port, "'issuing' did not sign", next, intermediateNamed("issuing"));
            assertRejected(port, "'issuing', which expired at", next, expired);
            assertRejected(port, "intermediate", next);
            assertRejected(port, "not for this node's advertised host", leafFor("web.corp", "localhost"), intermediate);
            assertRejected(port, "serverAuth", days(-1, 30).issueClient(issuing, HOST), intermediate);
            assertAccepted(port, next, intermediate);
        }
    }

    @Test
    void shouldRequireAKnownNameWhenTheCertificateNeverHadTheAdvertisedHost() throws IOException {
        install(leaf, intermediate);
        CertificateReloader port = new CertificateReloader(http("container", List.of()));

        assertThat(port.current().warnings()).isEmpty();
        assertRejected(port, "the active certificate is for kv.corp", leafFor("web.corp", "localhost"), intermediate);
        assertAccepted(port, leafFor(HOST, "new.corp"), intermediate);
    }

    @Test
    void shouldRejectAnIssuerThatIsNotACa() throws IOException {
        install(leaf, intermediate);
        CertificateReloader port = new CertificateReloader(raft(root.certificate()));
        IssuedCertificate server = days(-1, 30).issueNode(root, "server", List.of("web.corp"));

        assertRejected(
                port,
                "fails path validation",
                days(-1, 30).issueNode(server, "node", List.of(HOST)),
                server.certificate());
    }

    @Test
    void shouldStartWithAWarningWhereEarlierVersionsStartedAndStillRenew() throws IOException {
        for (X509Certificate defective : List.of(expired, intermediateNamed("issuing"))) {
            install(leaf, defective);
            CertificateReloader port = new CertificateReloader(raft(root.certificate()));

            assertThat(port.current().warnings()).singleElement().asString().contains("'issuing'");
            assertAccepted(port, leafFor(HOST), defective);
            assertAccepted(port, leafFor(HOST), intermediate);
            assertThat(port.current().warnings()).isEmpty();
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
        CertificateReloader port =
                new CertificateReloader(http(HOST, List.of(root.certificate(), issuing.certificate())));

        assertThat(port.current().chain().certificates()).contains(expired);
        assertThat(port.current().firstToExpire()).isEqualTo(leaf.certificate());
        assertThat(port.current().warnings()).isEmpty();
        assertAccepted(port, leafFor(HOST));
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
            CertificateReloader port, String reason, IssuedCertificate next, X509Certificate... chain)
            throws IOException {
        TlsCredentials before = port.current();
        reload(port, next, chain);
        assertThat(port.problem().orElse("accepted")).contains(node().toString(), reason);
        assertThat(port.current()).isSameAs(before);
    }

    private void assertAccepted(CertificateReloader port, IssuedCertificate next, X509Certificate... chain)
            throws IOException {
        reload(port, next, chain);
        assertThat(port.problem()).isEmpty();
        assertThat(port.current().certificate()).isEqualTo(next.certificate());
    }

    private void reload(CertificateReloader port, IssuedCertificate next, X509Certificate... chain) throws IOException {
        install(next, chain);
        port.reloadIfChanged();
        port.reloadIfChanged();
    }

    private IssuedCertificate leafFor(String... hosts) {
        return days(-1, 365).issueNode(issuing, "node", List.of(hosts));
    }

    private X509Certificate intermediateNamed(String name) {
        return days(-9, 800).crossSign(root, days(-9, 800).authority(name).certificate());
    }

    private void install(IssuedCertificate own, X509Certificate... chain) throws IOException {
        put(node(), own.pem() + text(List.of(chain)));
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

package io.raftkv.tls;

import static io.raftkv.tls.TestAuthority.MEMBER;
import static io.raftkv.tls.TestAuthority.put;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateParsingException;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateReloaderTest {
    private final TestAuthority authority = TestAuthority.named("ours");
    private final IssuedCertificate first = authority.member();

    @TempDir
    Path directory;

    private Path node;
    private Path ca;

    @BeforeEach
    void write() throws IOException {
        node = put(directory.resolve("node.pem"), first.pem());
        ca = put(directory.resolve("ca.pem"), authority.pem());
    }

    @Test
    void shouldKeepActiveCertificateAndReportProblemUntilFilesAreValid() throws IOException {
        CertificateReloader reloader = new CertificateReloader(
                PortTlsFiles.ofRaft(node, node, ca, Optional.of(new PeerName(MEMBER, "127.0.0.1"))));
        IssuedCertificate next = authority.member();

        assertRefused(reloader, new IssuedCertificate(next.certificate(), first.key()).pem(), "does not belong to");
        assertRefused(reloader, next.pem().substring(0, next.pem().length() / 2), "is not complete");
        assertRefused(reloader, "", "contains no PEM certificate");
        assertRefused(reloader, authority.member(-2, -1).pem(), "expired at");
        assertRefused(reloader, authority.member(1, 2).pem(), "is not valid until");
        assertRefused(reloader, TestAuthority.named("theirs").member().pem(), "is not signed by any CA");
        assertRefused(reloader, authority.server("127.0.0.1").pem(), "lacks the name member.raftkv");
        assertRefused(reloader, authority.server(MEMBER).pem(), "lacks the name 127.0.0.1");
        Files.delete(node);
        pollTwice(reloader);
        assertThat(reloader.problem()).contains(node + ": no such file or directory");

        put(node, next.pem());
        pollTwice(reloader);
        assertThat(reloader.problem()).isEmpty();
        assertThat(reloader.current().certificate()).isEqualTo(next.certificate());
    }

    @Test
    void shouldNotReportProblemWhenKeyIsUpdatedAfterCertificate() throws IOException {
        Path key = put(directory.resolve("node.key"), PemFiles.text(first.key()));
        CertificateReloader reloader = new CertificateReloader(PortTlsFiles.ofHttp(node, key, Optional.empty()));
        IssuedCertificate next = authority.member();

        put(node, PemFiles.text(next.certificate()));
        reloader.reloadIfChanged();
        assertThat(reloader.problem()).isEmpty();
        put(key, PemFiles.text(next.key()));
        pollTwice(reloader);

        assertThat(reloader.current().certificate()).isEqualTo(next.certificate());
    }

    /** Kubernetes updates a mounted secret by replacing its {@code ..data} link. */
    @Test
    void shouldReloadWhenDirectorySymlinkIsSwapped() throws IOException {
        Path data = Files.createSymbolicLink(directory.resolve("..data"), Path.of("."));
        Path link = Files.createSymbolicLink(directory.resolve("tls.pem"), Path.of("..data/node.pem"));
        CertificateReloader reloader = new CertificateReloader(PortTlsFiles.ofHttp(link, link, Optional.empty()));
        IssuedCertificate next = authority.member();
        put(Files.createDirectory(directory.resolve("..2")).resolve("node.pem"), next.pem());

        Files.move(
                Files.createSymbolicLink(directory.resolve("..new"), Path.of("..2")),
                data,
                StandardCopyOption.ATOMIC_MOVE);
        pollTwice(reloader);

        assertThat(reloader.current().certificate()).isEqualTo(next.certificate());
    }

    @Test
    void shouldAcceptAdditionalCaButRejectTruncatedCaOrRemovedIssuer() throws IOException {
        CertificateReloader reloader = new CertificateReloader(PortTlsFiles.ofHttp(node, node, Optional.of(ca)));
        String other = TestAuthority.named("next").pem();

        put(ca, authority.pem() + other.substring(0, 100));
        pollTwice(reloader);
        assertThat(reloader.problem().orElseThrow()).contains("ca.pem is not complete");
        put(ca, other);
        pollTwice(reloader);
        assertThat(reloader.problem().orElseThrow()).contains("is not signed by any CA");
        put(ca, authority.pem() + other);
        pollTwice(reloader);

        assertThat(reloader.current().authorities()).hasSize(2);
    }

    @Test
    void shouldIdentifyMemberOnlyBySubjectAlternativeName() throws CertificateParsingException {
        PeerName exact = new PeerName(MEMBER, "");
        PeerName any = new PeerName("*.db.corp", "");

        assertThat(exact.matches(authority.server("Member.RaftKV").certificate()))
                .isTrue();
        assertThat(exact.matches(authority.client(MEMBER).certificate())).isFalse();
        assertThat(exact.matches(authority.server("*.raftkv").certificate())).isFalse();
        assertThat(any.matches(authority.server("node1.db.corp").certificate())).isTrue();
        assertThat(any.matches(authority.server("*.db.corp").certificate())).isTrue();
        assertThat(any.matches(authority.server("a.b.db.corp", "db.corp").certificate()))
                .isFalse();
    }

    private void assertRefused(CertificateReloader reloader, String text, String reason) throws IOException {
        put(node, text);
        pollTwice(reloader);

        assertThat(reloader.problem().orElseThrow()).contains(node.toString(), reason);
        assertThat(reloader.current().certificate()).isEqualTo(first.certificate());
    }

    /** The reloader loads changed files only after two consecutive polls have found them identical. */
    private static void pollTwice(CertificateReloader reloader) {
        reloader.reloadIfChanged();
        reloader.reloadIfChanged();
    }
}

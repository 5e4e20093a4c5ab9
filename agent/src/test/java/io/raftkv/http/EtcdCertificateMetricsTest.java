package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.TlsChannelCredentials;
import io.raftkv.config.TlsConfig;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PlaintextMode;
import io.raftkv.tls.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the expiry metrics for the etcd port's client certificates and client CAs. Each metric reports the certificate
 * whose expiry warning starts first: 14 days before it expires, or for the last sixth of its validity if that is
 * shorter.
 *
 * <p>{@code days(from, until)} sets a validity in days from now, and {@code own()} is a CA's own certificate and key.
 */
final class EtcdCertificateMetricsTest {
    /** Both timestamps are 0 while no client is connected. */
    private static final List<Long> NO_CERTIFICATE = List.of(0L, 0L);

    private final TestAuthority ca = TestAuthority.named("current");
    private final TestAuthority oldCa =
            new TestAuthority(TestAuthority.days(-900, 3).authority("old"));

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Optional<Path> nodePem = Optional.of(
                Files.writeString(directory.resolve("node.pem"), ca.member().pem()));
        etcd.server.tls = new TlsConfig(true, nodePem, nodePem, Optional.empty(), false, PlaintextMode.REFUSED);
        etcd.clientCa = Optional.of(Files.writeString(directory.resolve("ca.pem"), ca.pem() + oldCa.pem()));
        etcd.launch();
        Await.that(etcd::acceptsConnections);
    }

    @Test
    void shouldReportTheClientCertificateWithTheEarliestWarningUntilItsConnectionCloses() throws IOException {
        // The one-year certificate expires later, but only it is already within its warning period.
        IssuedCertificate inWarningPeriod = TestAuthority.days(-355, 10).issueClient(ca.own(), "api");
        IssuedCertificate shortLived = TestAuthority.days(-1, 2).issueClient(ca.own(), "api");
        assertThat(scrapeValidity("etcd.client")).isEqualTo(NO_CERTIFICATE);

        try (EtcdClient staying = connect(shortLived)) {
            try (EtcdClient leaving = connect(inWarningPeriod)) {
                leaving.put("a", "1");
                staying.put("a", "2");
                assertThat(scrapeValidity("etcd.client")).isEqualTo(validity(inWarningPeriod));
            }
            Await.that(() -> scrapeValidity("etcd.client").equals(validity(shortLived)));
        }
    }

    @Test
    void shouldReportAClientCaUntilItIsRemoved() throws IOException {
        assertThat(scrapeValidity("etcd.client_ca")).isEqualTo(validity(oldCa.own()));

        TestAuthority.put(etcd.clientCa.orElseThrow(), ca.pem());

        Await.that(() -> scrapeValidity("etcd.client_ca").equals(validity(ca.own())));
    }

    private EtcdClient connect(IssuedCertificate certificate) throws IOException {
        ByteString pem = ByteString.copyFromUtf8(certificate.pem());
        return EtcdClient.connect(
                etcd.address,
                TlsChannelCredentials.newBuilder()
                        .trustManager(ByteString.copyFromUtf8(ca.pem()).newInput())
                        .keyManager(pem.newInput(), pem.newInput())
                        .build());
    }

    private static List<Long> validity(IssuedCertificate issued) {
        return List.of(
                issued.certificate().getNotAfter().toInstant().getEpochSecond(),
                issued.certificate().getNotBefore().toInstant().getEpochSecond());
    }

    /** Returns the {@code not_after} and {@code not_before} metrics with this {@code file} label, in epoch seconds. */
    private List<Long> scrapeValidity(String label) {
        ByteArrayOutputStream scrape = new ByteArrayOutputStream();
        try {
            etcd.server.metrics.scrape(null, scrape);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return scrape.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains("{file=\"" + label + "\"}"))
                .sorted()
                .map(line -> (long) Double.parseDouble(line.replaceFirst(".* ", "")))
                .toList();
    }
}

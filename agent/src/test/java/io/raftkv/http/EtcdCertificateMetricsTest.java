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

final class EtcdCertificateMetricsTest {
    private final TestAuthority ca = TestAuthority.named("current");
    private final TestAuthority oldCa =
            new TestAuthority(TestAuthority.days(-900, 3).authority("old"));

    @RegisterExtension
    final EtcdTestServer etcd = new EtcdTestServer();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Optional<Path> own = Optional.of(
                Files.writeString(directory.resolve("node.pem"), ca.member().pem()));
        etcd.server.tls = new TlsConfig(true, own, own, Optional.empty(), false, PlaintextMode.REFUSED);
        etcd.clientCa = Optional.of(Files.writeString(directory.resolve("ca.pem"), ca.pem() + oldCa.pem()));
        etcd.launch();
        Await.that(etcd::acceptsConnections);
    }

    @Test
    void shouldReportTheClientCertificateThatIsDueFirstUntilItsConnectionCloses() throws IOException {
        IssuedCertificate due = TestAuthority.days(-355, 10).issueClient(ca.own(), "api");
        IssuedCertificate shortLived = TestAuthority.days(-1, 2).issueClient(ca.own(), "api");
        assertThat(reported("etcd.client")).containsExactly(0L, 0L);

        try (EtcdClient staying = connect(shortLived)) {
            try (EtcdClient leaving = connect(due)) {
                leaving.put("a", "1");
                staying.put("a", "2");
                assertThat(reported("etcd.client")).isEqualTo(validity(due));
            }
            Await.that(() -> reported("etcd.client").equals(validity(shortLived)));
        }
    }

    @Test
    void shouldReportAClientCaUntilItIsRemoved() throws IOException {
        assertThat(reported("etcd.client_ca")).isEqualTo(validity(oldCa.own()));

        TestAuthority.put(etcd.clientCa.orElseThrow(), ca.pem());

        Await.that(() -> reported("etcd.client_ca").equals(validity(ca.own())));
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

    private List<Long> reported(String label) {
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

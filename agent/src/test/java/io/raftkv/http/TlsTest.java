package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.config.TlsConfig;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.PlaintextMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS on the HTTP port, with PEM files that openssl generates for each run. */
final class TlsTest {
    @TempDir
    private static Path directory;

    @BeforeAll
    static void makeKeys() throws Exception {
        openssl("req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.pem -days 2 -subj /CN=test-authority");
        for (String name : new String[] {"node", "other"}) {
            openssl("req -newkey rsa:2048 -nodes -keyout " + name + ".key -out " + name + ".csr -subj /CN=localhost");
            Files.writeString(directory.resolve("ext"), "subjectAltName=DNS:localhost,IP:127.0.0.1\n");
            openssl("x509 -req -in " + name + ".csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -extfile ext -out "
                    + name + ".pem");
        }
        openssl("ecparam -genkey -name prime256v1 -noout -out ec.sec1");
        openssl("pkcs8 -topk8 -nocrypt -in ec.sec1 -out ec.key");
        openssl("req -x509 -new -key ec.key -CA ca.pem -CAkey ca.key -out ec.pem -days 2 -subj /CN=localhost");
    }

    private static void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
    }

    private static TlsConfig tls(String certificate, String key, String ca, boolean clientAuth) {
        return new TlsConfig(
                true,
                Optional.of(directory.resolve(certificate)),
                Optional.of(directory.resolve(key)),
                Optional.ofNullable(ca).map(directory::resolve),
                clientAuth,
                PlaintextMode.REFUSED);
    }

    @Test
    void shouldServeOverTls12AndNewerOnly() throws Exception {
        try (TestServer server = new TestServer()) {
            server.tls = tls("node.pem", "node.key", null, false);
            server.start();
            for (String protocol : new String[] {"TLSv1.2", "TLSv1.3"}) {
                try (RawClient client = client(server, protocol, null)) {
                    assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
                }
            }
            assertThatThrownBy(() -> client(server, "TLSv1.1", null)).isInstanceOf(IOException.class);
            try (RawClient client = client(server, "TLSv1.3", null)) {
                assertThat(client.get("/metrics").text())
                        .contains("raftkv_tls_certificate_not_after_timestamp_seconds{file=");
            }
        }
    }

    @Test
    void shouldServeAnUnsortedChainAndReportItsEarliestExpiry() throws Exception {
        openssl("req -x509 -key ec.key -CA ca.pem -CAkey ca.key -days 1 -subj /CN=issuing -out issuing.pem");
        openssl("x509 -req -in node.csr -CA issuing.pem -CAkey ec.key -days 365 -extfile ext -out leaf.pem");
        X509Certificate issuing =
                PemFiles.certificates(directory.resolve("issuing.pem")).get(0);
        Files.writeString(
                directory.resolve("chain.pem"),
                Files.readString(directory.resolve("leaf.pem"))
                        + Files.readString(directory.resolve("ca.pem"))
                        + PemFiles.text(issuing));
        try (TestServer server = new TestServer()) {
            server.tls = tls("chain.pem", "node.key", null, false);
            server.start();
            try (RawClient client = client(server, "TLSv1.3", null)) {
                assertThat(client.get("/metrics")
                                .text()
                                .lines()
                                .filter(line -> line.startsWith("raftkv_tls_certificate_not_"))
                                .sorted()
                                .map(line ->
                                        Instant.ofEpochSecond((long) Double.parseDouble(line.replaceFirst(".* ", "")))))
                        .containsExactly(
                                issuing.getNotAfter().toInstant(),
                                issuing.getNotBefore().toInstant());
            }
        }
    }

    @Test
    void shouldServeWithAnEllipticKey() throws Exception {
        try (TestServer server = new TestServer()) {
            server.tls = tls("ec.pem", "ec.key", null, false);
            server.start();
            try (RawClient client = client(server, "TLSv1.3", null)) {
                assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
            }
        }
    }

    @Test
    void shouldRequireClientCertificateWhenConfigured() throws Exception {
        try (TestServer server = new TestServer()) {
            server.tls = tls("node.pem", "node.key", "ca.pem", true);
            server.start();
            try (RawClient client = client(server, "TLSv1.2", "other")) {
                assertThat(client.get("/health").status()).isEqualTo(200);
            }
            assertThatThrownBy(() -> {
                        try (RawClient client = client(server, "TLSv1.2", null)) {
                            client.get("/health");
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void shouldForwardToTheLeaderOverMutualTls() throws Exception {
        try (TestServer leader = new TestServer();
                TestServer follower = new TestServer()) {
            leader.tls = tls("node.pem", "node.key", "ca.pem", true);
            follower.tls = tls("other.pem", "other.key", "ca.pem", true);
            leader.start();
            follower.start();
            follower.kv.before = () -> java.util.concurrent.CompletableFuture.failedFuture(
                    new NotLeaderException(Optional.of("https://localhost:" + leader.port())));
            try (RawClient client = client(follower, "TLSv1.3", "node")) {
                RawClient.Answer response = client.put("/keys/a", "x");
                assertThat(response.status()).as(response.text()).isEqualTo(201);
            }
            assertThat(leader.kv.writes).isEqualTo(1);
        }
    }

    @Test
    void shouldFailToStartWithReasonOnInvalidTlsConfig() throws Exception {
        Files.writeString(directory.resolve("empty"), "");
        assertStartFails(tls("node.pem", "other.key", null, false), "does not belong");
        assertStartFails(tls("node.pem", "ec.key", null, false), "does not belong");
        assertStartFails(tls("empty", "node.key", null, false), "no PEM certificate");
        assertStartFails(tls("node.key", "node.key", null, false), "no PEM certificate");
        assertStartFails(tls("node.pem", "empty", null, false), "contains no private key in PEM");
        assertStartFails(tls("absent", "node.key", null, false), "absent");
        assertStartFails(tls("node.pem", "node.key", null, true), "tls.ca");
        assertStartFails(tls("node.pem", "node.key", "empty", false), "no PEM certificate");
    }

    private static void assertStartFails(TlsConfig tls, String reason) {
        TestServer server = new TestServer();
        server.tls = tls;
        assertThatThrownBy(server::start).isInstanceOf(IOException.class).hasMessageContaining(reason);
    }

    /** @param name the base name of the client's certificate and key files, or {@code null} for no certificate */
    private static RawClient client(TestServer server, String protocol, String name) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, new char[0]);
        trusted.setCertificateEntry(
                "ca", PemFiles.certificates(directory.resolve("ca.pem")).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        KeyStore clientKeys = KeyStore.getInstance("PKCS12");
        clientKeys.load(null, new char[0]);
        if (name != null) {
            clientKeys.setKeyEntry(
                    "own",
                    PemFiles.privateKey(directory.resolve(name + ".key")),
                    new char[0],
                    PemFiles.certificates(directory.resolve(name + ".pem")).toArray(X509Certificate[]::new));
        }
        keys.init(clientKeys, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("localhost", server.port());
        socket.setSoTimeout(15_000);
        socket.setEnabledProtocols(new String[] {protocol});
        try {
            socket.startHandshake();
        } catch (SSLException e) {
            socket.close();
            throw e;
        }
        return RawClient.over(socket);
    }
}

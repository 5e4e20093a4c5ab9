package io.raftkv.http.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.auth.Tokens;
import io.raftkv.config.TlsConfig;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.tls.PlaintextMode;
import io.raftkv.tls.TestAuthority;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an HTTP port that serves both TLS and plaintext while a cluster is being secured, and its list of the clients
 * that a secured cluster would reject. A node sends plaintext to other members in mode {@code USED}, and TLS in mode
 * {@code ACCEPTED}.
 */
final class MixedPortTest {
    private static final String PIPELINED = "PUT /keys/a HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nv"
            + "GET /version HTTP/1.1\r\nHost: x\r\n\r\nGET /absent HTTP/1.1\r\nHost: x\r\n\r\n";
    private static final String ADMIN = "Authorization: Bearer " + Tokens.of("admin");
    private static final String WARM_UP_REQUEST_METRIC = "kvstore_http_requests_total.*\"/version\".*2xx.* 1(\\.0)?";
    private static final String HELLO = "{\"node_id\":\"node2\"}";

    @TempDir
    private static Path directory;

    private static SSLSocketFactory trusting;

    private final TestServer server = new TestServer();

    @BeforeAll
    static void makeCertificates() throws IOException {
        TestAuthority authority = TestAuthority.named("mixed");
        TestAuthority.put(directory.resolve("node.pem"), authority.member().pem());
        trusting = Http.trusting(TestAuthority.put(directory.resolve("ca.pem"), authority.pem()))
                .getSocketFactory();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldServePipelinedTlsAndPlaintextRequestsSplitAtAnyOffset() throws IOException {
        server.tls = tls(PlaintextMode.ACCEPTED, false);
        server.start();
        for (int cut = 0; cut < PIPELINED.length(); cut++) {
            try (RawClient client = server.client()) {
                client.send(PIPELINED.substring(0, cut));
                client.send(PIPELINED.substring(cut));
                assertAnsweredInOrder(client);
            }
        }
        try (RawClient whole = tlsClient(server);
                RawClient inPieces = tlsClientOver(new ByteByByte(server.port()))) {
            for (RawClient client : List.of(whole, inPieces)) {
                client.send(PIPELINED);
                assertAnsweredInOrder(client);
            }
        }
    }

    @Test
    void shouldReadBodyLargerThanProtocolDetectionBuffer() throws IOException {
        server.tls = tls(PlaintextMode.USED, true);
        server.start();
        String value = "v".repeat(300_000);
        try (RawClient client = server.client()) {
            client.send("PUT /keys/a HTTP/1.1\r\nHost: x\r\nContent-Length: " + value.length() + "\r\n\r\n" + value);

            assertThat(client.answer(false).status()).isEqualTo(201);
            assertThat(client.get("/keys/a").text()).isEqualTo(value);
        }
    }

    @Test
    void shouldSendOneErrorAndServeNothingWhenPlaintextIsRefused() throws IOException {
        server.tls = tls(PlaintextMode.REFUSED, false);
        server.start();
        String large = "PUT /keys/a HTTP/1.1\r\nHost: x\r\nContent-Length: 900000\r\n\r\n" + "v".repeat(900_000);
        for (String sent : List.of(PIPELINED, large, "no HTTP at all")) {
            try (RawClient client = server.client()) {
                client.send(sent);

                RawClient.Answer response = client.answer(false);
                assertThat(response.status()).isEqualTo(400);
                assertThat(response.json().path("error").asText()).startsWith("this port speaks https");
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
        assertThat(server.kv.asked).hasValue(0);
        assertThat(getAccessStatus().path("unprotected")).isEmpty();
        assertThat(getAccessStatus().path("watched_ms").asLong()).isZero();
    }

    @Test
    void shouldListOnlyClientsThatSecuredClusterWouldReject() throws IOException {
        configureMigration(server, PlaintextMode.ACCEPTED).start();
        try (RawClient plain = server.client();
                RawClient encrypted = tlsClient(server)) {
            plain.put("/keys/private", "v", "User-Agent: curl/8.5.0 (more)");
            plain.put("/keys/other", "v", "User-Agent: curl/8.5.0");
            plain.get("/health");
            plain.get("/keys", ADMIN);
            encrypted.get("/whoami", "Authorization: Bearer wrong", "User-Agent: " + "x".repeat(900));

            encrypted.get("/ready");
            encrypted.get("/keys/private", ADMIN);
            plain.post("/cluster/hello", HELLO);
            plain.put("/keys/a", "v", "X-Raftkv-Forwarded: 1");
        }

        assertThat(insecureClients())
                .containsExactlyInAnyOrder(
                        "[\"tls\",\"credentials\"] PUT /keys/{key} curl/8.5.0 - 2",
                        "[\"tls\"] GET /health - - 1",
                        "[\"tls\"] GET /keys - ann 1",
                        "[\"credentials\"] GET /whoami " + "x".repeat(64) + " - 1");
        assertThat(getAccessStatus().path("watched_ms").asLong()).isPositive();
    }

    @Test
    void shouldListClientThatDoesNotTrustTheCa() throws IOException {
        configureMigration(server, PlaintextMode.ACCEPTED).start();
        Path other = TestAuthority.put(
                directory.resolve("other.pem"), TestAuthority.named("other").pem());
        try (RawClient client =
                RawClient.over(Http.trusting(other).getSocketFactory().createSocket("127.0.0.1", server.port()))) {
            assertThatThrownBy(() -> client.get("/health")).isInstanceOf(IOException.class);
        }

        Await.that(
                "the handshake is listed",
                Duration.ofSeconds(30),
                () -> insecureClients().equals(List.of("[\"handshake\"] - - - 1")));
        assertThat(getAccessStatus().findValuesAsText("address")).containsExactly("127.0.0.1");
    }

    @Test
    void shouldKeepMostRecentInsecureClients() throws IOException {
        configureMigration(server, PlaintextMode.ACCEPTED).start();
        try (RawClient client = server.client()) {
            for (int i = 0; i <= InsecureClientLog.ENTRIES_MAX; i++) {
                client.get("/version", "User-Agent: steady");
                client.get("/version", "User-Agent: once/" + i);
            }
        }

        assertThat(getAccessStatus().findValuesAsText("program"))
                .hasSize(InsecureClientLog.ENTRIES_MAX)
                .contains("steady", "once/2", "once/100");
    }

    @Test
    void shouldForwardOverTlsAndSendSecretsOnlyOnceAllNodesSupportTls() throws IOException {
        configureMigration(server, PlaintextMode.ACCEPTED).start();
        for (PlaintextMode plain : List.of(PlaintextMode.USED, PlaintextMode.ACCEPTED)) {
            try (TestServer follower =
                            configureMigration(new TestServer(), plain).start();
                    RawClient client = follower.client()) {
                follower.cluster.before =
                        () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(server.url())));

                assertThat(client.post("/cluster/transfer", "{}", ADMIN, "X-Request-ID: " + plain)
                                .status())
                        .isEqualTo(200);
            }
        }

        try (RawClient client = tlsClient(server)) {
            JsonNode entries = client.get("/admin/audit", ADMIN).json().path("entries");
            assertThat(entries).hasSize(2);
            assertThat(entries)
                    .filteredOn(entry -> entry.has("forwarded_by"))
                    .extracting(entry -> entry.path("request_id").asText())
                    .containsExactly("ACCEPTED");
            assertThat(entries)
                    .filteredOn(entry -> entry.path("principal").asText().equals("anonymous"))
                    .extracting(entry -> entry.path("request_id").asText())
                    .containsExactly("USED");
        }
    }

    @Test
    void shouldWarmUpTlsConnectionToOtherFollowerWhenForwarding() throws IOException {
        configureMigration(server, PlaintextMode.ACCEPTED).start();
        try (TestServer next = configureMigration(new TestServer(), PlaintextMode.ACCEPTED)
                        .start();
                TestServer follower = configureMigration(new TestServer(), PlaintextMode.ACCEPTED)
                        .start();
                RawClient client = follower.client()) {
            follower.cluster.members = List.of(
                    new NodeView("node3", "node3:7000", "Voter", next.url(), "follower", "up", null, null, "1.1.0"));
            follower.cluster.before =
                    () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(server.url())));

            client.post("/cluster/transfer", "{}", ADMIN);

            Await.that(
                    "the other follower receives the warm-up request",
                    Duration.ofSeconds(30),
                    () -> metrics(next).lines().anyMatch(line -> line.matches(WARM_UP_REQUEST_METRIC)));
        }
    }

    @Test
    void shouldNotListMemberForPlaintextWarmUpRequest() throws IOException {
        configureMigration(server, PlaintextMode.USED).start();
        try (TestServer follower =
                        configureMigration(new TestServer(), PlaintextMode.USED).start();
                RawClient client = follower.client()) {
            follower.cluster.members = List.of(
                    new NodeView("node3", "node3:7000", "Voter", server.url(), "follower", "up", null, null, "1.1.0"));
            follower.cluster.before =
                    () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(server.url())));

            client.post("/cluster/transfer", "{}", ADMIN);

            Await.that(
                    "the warm-up request arrives",
                    Duration.ofSeconds(30),
                    () -> metrics(server).lines().anyMatch(line -> line.matches(WARM_UP_REQUEST_METRIC)));
            assertThat(insecureClients()).isEmpty();
        }
    }

    private static String metrics(TestServer server) throws IOException {
        try (RawClient client = tlsClient(server)) {
            return client.get("/metrics", ADMIN).text();
        }
    }

    private static void assertAnsweredInOrder(RawClient client) throws IOException {
        assertThat(client.answer(false).status()).isIn(200, 201, 204);
        assertThat(client.answer(false).text()).contains("version");
        assertThat(client.answer(false).status()).isEqualTo(404);
    }

    /** Returns one line per listed client: missing protections, route, user agent, token name and request count. */
    private List<String> insecureClients() throws IOException {
        List<String> lines = new ArrayList<>();
        for (JsonNode kind : getAccessStatus().path("unprotected")) {
            lines.add(String.join(
                    " ",
                    kind.path("lacks").toString(),
                    kind.path("route").asText("-"),
                    kind.path("program").asText("-"),
                    kind.path("token").asText("-"),
                    kind.path("count").asText()));
        }
        return lines;
    }

    private JsonNode getAccessStatus() throws IOException {
        try (RawClient client = tlsClient(server)) {
            return client.get("/admin/access", ADMIN).json();
        }
    }

    private static TestServer configureMigration(TestServer server, PlaintextMode plain) {
        server.tls = tls(plain, false);
        server.clusterToken = Optional.of("the-token-of-this-cluster");
        server.authenticator = Tokens.authenticator(server.clusterToken.get());
        server.anonymousAdmin = true;
        return server;
    }

    private static TlsConfig tls(PlaintextMode plain, boolean clientAuth) {
        Optional<Path> nodePem = Optional.of(directory.resolve("node.pem"));
        return new TlsConfig(true, nodePem, nodePem, Optional.of(directory.resolve("ca.pem")), clientAuth, plain);
    }

    private static RawClient tlsClient(TestServer server) throws IOException {
        return tlsClientOver(new Socket("127.0.0.1", server.port()));
    }

    private static RawClient tlsClientOver(Socket wire) throws IOException {
        wire.setTcpNoDelay(true);
        wire.setSoTimeout(15_000);
        return RawClient.over(trusting.createSocket(wire, "127.0.0.1", wire.getPort(), true));
    }

    /** Sends each byte in a packet of its own. */
    private static final class ByteByByte extends Socket {
        ByteByByte(int port) throws IOException {
            super("127.0.0.1", port);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream());
        }
    }
}

package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.InitStatus;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.event.EventRecords;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.raft.Await;
import io.raftkv.tls.TestAuthority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.jetty.client.HttpClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the requests to another agent, and which responses end a join. */
final class HttpPeerClientTest {
    private static final JoinRequest REQUEST =
            new JoinRequest("node4", "node4:7000", null, true, null, null, null, null, null);

    private static final PeerHello HELLO = HelloFixture.from("node2").hello();
    private static final EventRecords EVENTS = new EventRecords(List.of());

    private final HttpClient client = new HttpClient();
    /** The method, path and credentials of each request. */
    private final List<String> requests = new CopyOnWriteArrayList<>();

    private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
    private HttpServer member;
    private AgentConfig config;
    private int status;
    private String body;

    @BeforeEach
    void start() throws Exception {
        config = ConfigLoader.load(new ConfigSources(Map.of(), Map.of(), Optional.empty()))
                .config();
        client.getHttpClientTransport().setConnectionPoolFactory(PeerConnectionPool::new);
        client.start();
        member = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        member.createContext("/", exchange -> {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
            connections.add(exchange.getRemoteAddress());
            byte[] content = body.getBytes(StandardCharsets.UTF_8);
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("WWW-Authenticate", "Bearer");
            exchange.sendResponseHeaders(status, content.length == 0 ? -1 : content.length);
            exchange.getResponseBody().write(content);
            exchange.close();
        });
        member.start();
    }

    @AfterEach
    void stop() throws Exception {
        member.stop(0);
        client.stop();
    }

    /** The caller retries a join whose future fails, whereas {@code Refused} is final. */
    @ParameterizedTest
    @ValueSource(ints = {404, 408, 425, 429, 500, 502, 503, 504, 507})
    void shouldReportATransientErrorAsRetryable(int response) {
        status = response;
        body = "{\"error\":\"later\",\"code\":\"X\"}";
        assertThat(Await.failure(join())).hasMessageContaining(response + ": later");
        body = "<html>a proxy</html>";
        assertThat(Await.failure(join()))
                .hasMessageContaining(response + ": this is not a response from a RaftKV agent");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 401, 403, 405, 409, 412, 413})
    void shouldFailWithReasonOnPermanentError(int response) {
        status = response;
        body = "{\"error\":\"never, because\",\"code\":\"X\"}";
        assertThat(Await.result(join()))
                .isEqualTo(new JoinOutcome.Refused(response + ": never, because", Optional.empty(), false));
        body = "<html>a proxy</html>";
        assertThat(Await.result(join()))
                .isEqualTo(new JoinOutcome.Refused(
                        response + ": this is not a response from a RaftKV agent", Optional.empty(), false));
    }

    @Test
    void shouldTakeTheRemedyOfARejectionFromItsDetails() {
        status = 409;
        body = "{\"error\":\"a. Remedy: b\",\"code\":\"CONFLICT\",\"details\":{\"reason\":\"a\",\"remedy\":\"b\"}}";

        assertThat(Await.result(join())).isEqualTo(new JoinOutcome.Refused("409: a", Optional.of("b"), false));
    }

    @Test
    void shouldNotQuoteAPeerThatIsItselfWaitingToJoin() {
        status = 503;
        body = "{\"error\":\"the peer's last problem\",\"code\":\"NOT_READY\"}";

        assertThatThrownBy(() -> join().join()).hasRootCauseMessage("that node is not ready");
    }

    /** An operator may supply any URL for the version and the initialization status. */
    @Test
    void shouldReadEachResponseAndSendTheTokenOnlyToMembers() {
        respondWith(HELLO);
        assertThat(Await.result(peers().hello(url(), HELLO))).isEqualTo(HELLO);
        JoinResponse joined = new JoinResponse("c", 1, "node4", "Nonvoter", false);
        respondWith(joined);
        assertThat(Await.result(join())).isEqualTo(new JoinOutcome.Accepted(joined));
        respondWith(Map.of("version", "2.0"));
        assertThat(Await.result(peers().version(url())).version()).isEqualTo("2.0");
        InitStatus waiting = new InitStatus("node2", null, List.of(), null, 0, true);
        respondWith(waiting);
        assertThat(Await.result(peers().initStatus(url()))).contains(waiting);
        status = 204;
        body = "";
        Await.result(peers().submitEvents(url(), EVENTS));

        assertThat(requests)
                .containsExactly(
                        "POST /cluster/hello [Bearer secret]",
                        "POST /cluster/join [Bearer secret]",
                        "GET /version []",
                        "GET /cluster/init []",
                        "POST /cluster/events [Bearer secret]");
    }

    @Test
    void shouldNotExposeTheTokenInPlaintextWhileTheClusterIsBeingSecured(@TempDir Path directory) throws Exception {
        TestAuthority authority = TestAuthority.named("peers");
        String pemFile = TestAuthority.put(
                        directory.resolve("node.pem"), authority.member().pem())
                .toString();
        Map<String, String> flags = Map.of(
                "tls.enabled", "true",
                "tls.certificate", pemFile,
                "tls.key", pemFile,
                "tls.plain", "used",
                "auth.enabled", "true",
                "auth.jwt_secret", "0123456789abcdef0123456789abcdef",
                "auth.anonymous", "admin");
        config = ConfigLoader.load(new ConfigSources(flags, Map.of(), Optional.empty()))
                .config();
        respondWith(HELLO);

        Await.result(peers().hello(url(), HELLO));

        assertThat(requests).containsExactly("POST /cluster/hello []");
    }

    @Test
    void shouldNeverMistakeAnErrorForAResult() {
        status = 503;
        body = "{\"error\":\"later\"}";
        assertThat(List.<CompletableFuture<?>>of(
                        peers().hello(url(), HELLO),
                        peers().version(url()),
                        peers().initStatus(url()),
                        peers().submitEvents(url(), EVENTS)))
                .allSatisfy(request -> assertThat(Await.failure(request)).hasMessageContaining("503"));

        status = 404;
        assertThat(Await.result(peers().initStatus(url())))
                .as("a member does not serve this path")
                .isEmpty();
    }

    @Test
    void shouldReuseConnectionsWhileTheMembersAddressIsUnchanged() {
        respondWith(HELLO);

        for (int i = 0; i < 10; i++) {
            Await.result(peers().hello(url(), HELLO));
        }

        assertThat(connections).hasSizeLessThan(10);
    }

    private void respondWith(Object response) {
        status = 200;
        body = new String(Json.bytes(response), StandardCharsets.UTF_8);
    }

    private CompletableFuture<JoinOutcome> join() {
        return peers().join(url(), REQUEST);
    }

    private HttpPeerClient peers() {
        return new HttpPeerClient(client, Optional.of("secret"), new PeerConnectionPolicy(config, () -> true));
    }

    private String url() {
        return "http://127.0.0.1:" + member.getAddress().getPort();
    }
}

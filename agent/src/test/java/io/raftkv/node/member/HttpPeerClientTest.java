package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.cluster.PeerConnectionPolicy;
import io.raftkv.raft.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.client.HttpClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which answers end a join, and which are asked again. */
final class HttpPeerClientTest {
    private static final JoinRequest REQUEST =
            new JoinRequest("node4", "node4:7000", null, true, null, null, null, null, null);

    private final HttpClient client = new HttpClient();
    private HttpServer member;
    private AgentConfig config;
    private int status;
    private String body;

    @BeforeEach
    void start() throws Exception {
        config = ConfigLoader.load(new ConfigSources(Map.of(), Map.of(), Optional.empty()))
                .config();
        client.start();
        member = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        member.createContext("/cluster/join", exchange -> {
            byte[] content = body.getBytes(StandardCharsets.UTF_8);
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("WWW-Authenticate", "Bearer");
            exchange.sendResponseHeaders(status, content.length);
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

    @ParameterizedTest
    @ValueSource(ints = {404, 408, 425, 429, 500, 502, 503, 504, 507})
    void shouldRetryOnTransientError(int response) {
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
        assertThat(Await.result(join())).isEqualTo(new JoinOutcome.Refused(response + ": never, because", false));
        body = "<html>a proxy</html>";
        assertThat(Await.result(join()))
                .isEqualTo(new JoinOutcome.Refused(response + ": this is not a response from a RaftKV agent", false));
    }

    private java.util.concurrent.CompletableFuture<JoinOutcome> join() {
        String url = "http://127.0.0.1:" + member.getAddress().getPort();
        return new HttpPeerClient(client, Optional.empty(), new PeerConnectionPolicy(config, () -> true))
                .join(url, REQUEST);
    }
}

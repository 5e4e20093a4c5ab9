package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests retries and error reports when there is no leader, a proxy fails, or a node is not ready or does not read. */
final class RequestSenderTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldRetryWriteOnlyOnNodeThatKnowsALeader() {
        cluster.leader("");
        cluster.node(1).failNext(ErrorCode.NO_LEADER);

        CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("kv", "put", "k", "v", "--timeout", "300ms");

        assertThat(run.code()).isEqualTo(ExitCode.NO_LEADER);
        assertThat(cluster.node(1).requests()).containsOnlyOnce("PUT /keys/k");
    }

    /** The proxy passes the probe on to an agent, and then responds to the write itself. */
    @ParameterizedTest
    @ValueSource(ints = {200, 302, 404, 502, 503, 504, 520})
    void shouldReportUnknownWriteOutcomeIfNoAgentRespondsToTheWrite(int status) throws Exception {
        HttpServer proxy = proxy(status);
        proxy.createContext("/version", exchange -> respondAsCluster(exchange, cluster.clusterId()));
        try {
            CtlRun run = CtlRun.with(home)
                    .endpoints(url(proxy) + "," + cluster.endpoints())
                    .run("kv", "put", "k", "v");

            assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
            assertThat(run.err()).contains(url(proxy)).contains("check before you retry");
            assertThat(cluster.keyCount()).isZero();
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void shouldReportUnknownWriteOutcomeIfAProxyDeliversItToAnotherCluster() throws Exception {
        HttpServer proxy = proxy(200);
        proxy.createContext("/version", exchange -> respondAsCluster(exchange, "first"));
        proxy.createContext("/keys", exchange -> respondAsCluster(exchange, "second"));
        try {
            CtlRun run = CtlRun.with(home).endpoints(url(proxy)).run("kv", "put", "k", "v");

            assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
            assertThat(run.err()).contains("second", "may still have taken effect");
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void shouldWriteThroughAProxyThatClosesEveryConnection() throws Exception {
        HttpServer proxy = proxy(200);
        for (String path : List.of("/version", "/keys")) {
            proxy.createContext(path, exchange -> {
                exchange.getResponseHeaders().set("Connection", "close");
                respondAsCluster(exchange, cluster.clusterId());
            });
        }
        try {
            CtlRun run = CtlRun.with(home).endpoints(url(proxy)).run("kv", "put", "k", "v");

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        } finally {
            proxy.stop(0);
        }
    }

    private static void respondAsCluster(HttpExchange exchange, String clusterId) throws IOException {
        exchange.getRequestBody().readAllBytes();
        exchange.getResponseHeaders().set("X-Raftkv-Cluster", clusterId + "/1");
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 404, 502, 503, 504, 520})
    void shouldUseTheNextEndpointIfTheFirstIsNotAnAgent(int status) throws Exception {
        HttpServer proxy = proxy(status);
        try {
            CtlRun.Setup ctl = CtlRun.with(home).endpoints(url(proxy) + "," + cluster.endpoints());

            assertThat(ctl.run("kv", "put", "k", "v").code()).isEqualTo(ExitCode.OK);
            assertThat(ctl.run("kv", "get", "k").out()).isEqualTo("v");
        } finally {
            proxy.stop(0);
        }
    }

    /** A starting node responds to health checks with 503 and the reason. */
    @Test
    void shouldReportWhyStartingNodeIsWaiting() throws Exception {
        HttpServer waiting = serverReturning(
                503, "{\"status\":\"joining\",\"node_id\":\"node4\",\"reasons\":[\"no member answers\"]}");
        try {
            CtlRun run = CtlRun.with(home).endpoints(url(waiting)).run("status");

            assertThat(run.out()).contains("node4 is joining: no member answers");
        } finally {
            waiting.stop(0);
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldTimeOutWhenPeerDoesNotRead() throws Exception {
        CountDownLatch finished = new CountDownLatch(1);
        HttpServer peer = proxy(200);
        peer.createContext("/version", exchange -> respondAsCluster(exchange, cluster.clusterId()));
        peer.createContext("/keys", exchange -> {
            try {
                finished.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        try {
            CtlRun run = CtlRun.with(home)
                    .endpoints(url(peer))
                    .input(new byte[32 << 20])
                    .run("kv", "put", "k", "-", "--timeout", "1s");

            assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
            assertThat(run.err()).contains("may still have taken effect");
        } finally {
            finished.countDown();
            peer.stop(0);
        }
    }

    private static HttpServer proxy(int status) throws Exception {
        return serverReturning(status, "<html>");
    }

    private static HttpServer serverReturning(int status, String body) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.US_ASCII));
            exchange.close();
        });
        server.start();
        return server;
    }

    private static String url(HttpServer server) {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }
}

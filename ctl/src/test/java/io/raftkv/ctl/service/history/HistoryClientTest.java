package io.raftkv.ctl.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.Json;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HistoryClientTest {
    private static final Duration AHEAD = Duration.ofHours(1);

    /** Starts a fake agent whose clock is one hour ahead, and whose history contains one event. */
    private static HttpServer startAgent(HistoryEvent event) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        server.createContext("/admin/history", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("X-Raftkv-Cluster", "c1/1");
                Instant until =
                        Instant.parse(exchange.getRequestURI().getQuery().replaceFirst(".*until=", ""));
                List<HistoryEvent> events = event.time().isBefore(until) ? List.of(event) : List.of();
                byte[] response = Json.mapper()
                        .writeValueAsBytes(HistoryResponse.of(
                                Instant.now().plus(AHEAD), null, HistoryResolution.MINUTE, List.of(), events, 0));
                exchange.sendResponseHeaders(200, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        server.start();
        return server;
    }

    @Test
    void shouldAdjustQueryForNodeClockSkew(@TempDir Path home) throws IOException {
        Instant now = Instant.now();
        HistoryEvent recent = HistoryEvent.of(now.minusSeconds(300).plus(AHEAD), HistoryEvent.FILES_GONE);
        HttpServer server = startAgent(recent);
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        NodeStatus node = Json.mapper()
                .convertValue(
                        Map.of(
                                "id",
                                "node1",
                                "state",
                                "up",
                                "http",
                                url,
                                "votes",
                                true,
                                "answers_leader",
                                true,
                                "problems",
                                List.of()),
                        NodeStatus.class);
        Map<String, String> environment = Map.of("HOME", home.toString(), "RAFTKVCTL_ENDPOINTS", url);
        try (Invocation invocation = new Invocation(null, new GlobalOptions(), environment, null)) {
            NodeHistory history = invocation
                    .history(
                            new ClusterStatus(
                                    "test",
                                    null,
                                    null,
                                    null,
                                    null,
                                    null,
                                    1,
                                    0,
                                    List.of(node),
                                    List.of(),
                                    ContextDrift.NONE,
                                    null),
                            false)
                    .fetch(node, new NodeHistoryQuery(HistoryResolution.MINUTE, now.minusSeconds(600), now));

            assertThat(history.events()).containsExactly(recent);
            assertThat(history.clockAhead()).isCloseTo(AHEAD, Duration.ofSeconds(10));
        } finally {
            server.stop(0);
        }
    }

    /** Both nodes have an event that is dated three hours ahead, but only the second node's clock still explains it. */
    @Test
    void shouldOmitAndReportEventsFromAClockThatIsNoLongerAhead() {
        HistoryEvent event = HistoryEvent.of(Instant.now().plus(Duration.ofHours(3)), HistoryEvent.LEADER_WON);
        List<NodeHistory> members = List.of(
                NodeHistory.of("corrected", List.of(), List.of(event)),
                new NodeHistory(
                        "ahead", List.of(), List.of(event), Optional.empty(), Duration.ofHours(3), Optional.empty()));

        assertThat(ClusterEventLog.EMPTY.addEventsTo(members))
                .extracting(NodeHistory::events)
                .containsExactly(List.of(), List.of(event));
        assertThat(ClusterEventLog.EMPTY.nodesWithFutureEvents(members)).containsExactly("corrected");
    }
}

package io.raftkv.ctl.service.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.output.TimeRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Reads past alerts from a fake Prometheus that scrapes the clusters a and b. An episode is an uninterrupted series of
 * an alert's samples, which are 15 seconds apart.
 */
final class PrometheusAlertReaderTest {
    private static final String RESPONSE = """
            {"status":"success","data":{
            "activeTargets":[
              {"scrapeUrl":"http://a1:8080/metrics","labels":{"cluster":"a","instance":"a1:8080"}},
              {"scrapeUrl":"http://b1:8080/metrics","labels":{"cluster":"b","instance":"b1:8080"}}],
            "result":[
              {"metric":{"alertname":"ServiceDown","severity":"critical","cluster":"a","instance":"a1:8080"},
               "values":[[15,"1"],[30,"1"],[75,"1"],[90,"1"]]},
              {"metric":{"alertname":"RaftNoLeader","cluster":"b"},"values":[[15,"1"]]},
              {"metric":{"alertname":"Watchdog"},"values":[[15,"1"]]}]}}
            """;

    private HttpServer server;
    private final List<String> queries = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 5);
        server.createContext("/api", exchange -> {
            try (exchange) {
                queries.add(exchange.getRequestURI().getQuery());
                byte[] response = RESPONSE.getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, response.length);
                exchange.getResponseBody().write(response);
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private List<FiredAlert> episodes(String address, long seconds) {
        String url = "127.0.0.1:" + server.getAddress().getPort();
        try (PrometheusClient client = new PrometheusClient(url, ClientTlsFiles.NONE, Duration.ofSeconds(10))) {
            return PrometheusAlertReader.of(
                    client, "prod", Map.of(address, "node1"), new TimeRange(second(0), second(seconds)));
        }
    }

    private static Instant second(long number) {
        return Instant.ofEpochSecond(number);
    }

    @Test
    void shouldReportAlertEpisodesOfThisClusterOnly() {
        assertThat(episodes("a1:8080", 100))
                .containsExactly(
                        new FiredAlert("ServiceDown", "critical", "node1", second(15), second(45)),
                        new FiredAlert("ServiceDown", "critical", "node1", second(75), null));
    }

    @Test
    void shouldStayWithinPrometheusPointLimit() {
        long year = Duration.ofDays(365).toSeconds();
        episodes("a1:8080", year);

        long next = 0;
        // The first request lists the targets. The range queries must be contiguous, and Prometheus allows 11,000
        // points in each.
        for (String query : queries.subList(1, queries.size())) {
            assertThat(number(query, "start")).isEqualTo(next);
            assertThat((number(query, "end") - next) / number(query, "step")).isLessThan(11_000);
            next = number(query, "end") + number(query, "step");
        }
        assertThat(next).isGreaterThanOrEqualTo(year);
    }

    private static long number(String query, String name) {
        return Long.parseLong(query.replaceFirst(".*&" + name + "=(\\d+).*", "$1"));
    }

    @Test
    void shouldFailWhenPrometheusDoesNotScrapeCluster() {
        assertThatThrownBy(() -> episodes("c1:8080", 100))
                .hasMessageContaining("does not scrape any node of this cluster");
    }
}

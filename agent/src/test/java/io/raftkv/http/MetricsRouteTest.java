package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.metrics.MetricsCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares a live scrape with the metrics catalog, and tests the series that alerts and runbooks depend on. */
final class MetricsRouteTest {
    private static final Path DOCUMENT = Path.of("docs/metrics.md");

    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = new TestServer().start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldExposeExactlyTheCatalogMetrics() throws IOException {
        Scrape scrape = Scrape.of(scrapeText());
        Map<String, String> expected = new TreeMap<>();
        for (MetricsCatalog metric : MetricsCatalog.values()) {
            expected.put(metric.metric(), metric.kind().name().toLowerCase(java.util.Locale.ROOT));
        }
        expected.remove(MetricsCatalog.TLS_NOT_AFTER.metric()); // absent without TLS
        expected.remove(MetricsCatalog.HTTP_TOP_CLIENT.metric()); // absent below the connection limit
        expected.remove(MetricsCatalog.TLS_NOT_BEFORE.metric());
        Map<String, String> live = new TreeMap<>(scrape.types);
        live.keySet().removeIf(name -> name.startsWith("jvm_") || name.startsWith("process_"));
        assertThat(live).isEqualTo(expected);
        for (MetricsCatalog metric : MetricsCatalog.values()) {
            if (expected.containsKey(metric.metric())) {
                assertThat(scrape.labels.get(metric.metric()))
                        .as(metric.metric())
                        .isEqualTo(new TreeSet<>(metric.labels()));
                assertThat(scrape.helps).contains(metric.metric());
            }
        }
    }

    @Test
    void shouldExposeSameSeriesInPrometheusAndOpenMetricsFormats() throws IOException {
        String openMetrics;
        try (RawClient client = server.client()) {
            RawClient.Answer response = client.get("/metrics", "Accept: application/openmetrics-text; version=1.0.0");
            assertThat(response.header("Content-Type")).startsWith("application/openmetrics-text");
            openMetrics = response.text();
        }
        assertThat(openMetrics).endsWith("# EOF\n");
        assertThat(Scrape.of(openMetrics).series).isEqualTo(Scrape.of(scrapeText()).series);
    }

    @Test
    void shouldInitializeEverySeriesToZero() throws IOException {
        assertThat(scrapeText())
                .contains("kvstore_http_requests_total{method=\"PUT\",route=\"/keys/{key}\",status=\"5xx\"} 0.0")
                .contains("kvstore_storage_operations_total{operation=\"get\",status=\"cache_hit\"} 0.0")
                .contains("kvstore_storage_operations_total{operation=\"cas\",status=\"conflict\"} 0.0")
                .contains("raftkv_snapshots_total{result=\"failure\",trigger=\"auto\"} 0.0")
                .contains("kvstore_auth_failures_total{reason=\"bad_token\"} 0.0");
    }

    @Test
    void shouldCountRequestsByRouteAndClassAndOperationsByOutcome() throws IOException {
        try (RawClient client = server.client()) {
            client.put("/keys/a", "x");
            client.put("/keys/a", "x", "If-None-Match: *");
            client.get("/keys/a");
            client.get("/keys/absent");
            client.request("DELETE", "/keys/absent", null);
            client.get("/keys");
            client.get("/no/such/path");
            client.request("POST", "/admin/snapshot", null);
        }
        assertThat(scrapeText())
                .contains("kvstore_http_requests_total{method=\"PUT\",route=\"/keys/{key}\",status=\"2xx\"} 1.0")
                .contains("kvstore_http_requests_total{method=\"PUT\",route=\"/keys/{key}\",status=\"4xx\"} 1.0")
                .contains("kvstore_http_requests_total{method=\"other\",route=\"unmatched\",status=\"4xx\"} 1.0")
                .contains("kvstore_storage_operations_total{operation=\"put\",status=\"success\"} 1.0")
                .contains("kvstore_storage_operations_total{operation=\"cas\",status=\"conflict\"} 1.0")
                .contains("kvstore_storage_operations_total{operation=\"get\",status=\"cache_miss\"} 1.0")
                .contains("kvstore_storage_operations_total{operation=\"get\",status=\"not_found\"} 1.0")
                .contains("kvstore_storage_operations_total{operation=\"delete\",status=\"not_found\"} 1.0")
                .contains("kvstore_storage_operations_total{operation=\"list\",status=\"success\"} 1.0")
                .contains("kvstore_storage_operation_duration_seconds_count{operation=\"put\"} 1")
                .contains("raftkv_snapshots_total{result=\"success\",trigger=\"manual\"} 1.0")
                .contains("raftkv_raft_proposals_pending 0.0");
    }

    @Test
    void shouldHaveTheBucketsThatAlertsDependOn() throws IOException {
        assertThat(scrapeText())
                .contains("kvstore_storage_operation_duration_seconds_bucket{operation=\"put\",le=\"0.1\"}")
                .contains("raftkv_wal_fsync_duration_seconds_bucket{le=\"0.01\"}");
    }

    @Test
    void shouldExposeStatsAsMetrics() throws IOException {
        assertThat(scrapeText())
                .contains("kvstore_storage_keys_total 3.0")
                .contains("raftkv_wal_segments_total 2.0")
                .contains("raftkv_raft_log_entries_total 4.0")
                .contains("raftkv_raft_is_leader 1.0")
                .contains("raftkv_raft_state{state=\"follower\"} 0.0")
                .contains("raftkv_build_info{java=\"17\",revision=\"abc\",version=\"1.0.0\"} 1");
    }

    @Test
    void shouldExposePerMemberMetrics() throws IOException {
        assertThat(scrapeText())
                .contains("raftkv_raft_follower_lag_entries{peer=\"node2\"} 5.0")
                .contains("raftkv_raft_follower_last_contact_seconds{peer=\"node2\"} 1.5")
                .contains("raftkv_raft_peer_sent_bytes_total{peer=\"node2\"} 7.0")
                .contains("raftkv_raft_peer_received_bytes_total{peer=\"node2\"} 8.0")
                .contains("raftkv_raft_rpc_errors_total{peer=\"node2\"} 9.0")
                .contains("raftkv_raft_peer_heartbeats_total{peer=\"node2\"} 10.0")
                .contains("raftkv_raft_peer_heartbeat_seconds_total{peer=\"node2\"} 2.0");
    }

    @Test
    void shouldKeepTheNumberOfSeriesBounded() throws IOException {
        assertThat(Scrape.of(scrapeText()).series).hasSizeLessThan(2400);
    }

    /**
     * The table in {@code docs/metrics.md} must match the catalog. On failure, the message shows the expected table.
     */
    @Test
    void shouldMatchMetricsDocumentation() throws IOException {
        String table = Arrays.stream(MetricsCatalog.values())
                .map(metric -> "| `" + metric.metric() + "` | "
                        + metric.kind().name().toLowerCase(java.util.Locale.ROOT) + " | "
                        + (metric.labels().isEmpty() ? "-" : String.join(", ", metric.labels())) + " | "
                        + metric.help() + " |")
                .collect(Collectors.joining("\n"));
        assertThat(Files.readString(DOCUMENT)).contains(table);
    }

    private String scrapeText() throws IOException {
        try (RawClient client = server.client()) {
            RawClient.Answer response = client.get("/metrics");
            assertThat(response.status()).isEqualTo(200);
            return response.text();
        }
    }

    /** The metric types, labels, series and help entries parsed from a scrape. */
    private record Scrape(
            Map<String, String> types, Map<String, Set<String>> labels, Set<String> series, Set<String> helps) {
        private static final List<String> HISTOGRAM_PARTS = List.of("_bucket", "_count", "_sum");

        static Scrape of(String text) {
            Scrape scrape = new Scrape(new HashMap<>(), new HashMap<>(), new TreeSet<>(), new TreeSet<>());
            text.lines().forEach(scrape::read);
            return scrape;
        }

        private void read(String line) {
            if (line.startsWith("# TYPE ")) {
                String[] words = line.split(" ");
                // OpenMetrics names counters without their suffix.
                String name =
                        words[3].equals("counter") && !words[2].endsWith("_total") ? words[2] + "_total" : words[2];
                types.put(name, words[3]);
            } else if (line.startsWith("# HELP ")) {
                helps.add(line.split(" ")[2]);
            } else if (!line.startsWith("#") && !line.isEmpty()) {
                sample(line.substring(0, line.lastIndexOf(' ')));
            }
        }

        private void sample(String sample) {
            series.add(sample);
            int brace = sample.indexOf('{');
            String name = brace < 0 ? sample : sample.substring(0, brace);
            for (String part : HISTOGRAM_PARTS) {
                if (name.endsWith(part)
                        && types.getOrDefault(name.replace(part, ""), "").equals("histogram")) {
                    name = name.substring(0, name.length() - part.length());
                    break;
                }
            }
            Set<String> names = labels.computeIfAbsent(name, ignored -> new TreeSet<>());
            if (brace >= 0) {
                for (String pair :
                        sample.substring(brace + 1, sample.length() - 1).split("\",?")) {
                    int equals = pair.indexOf("=");
                    if (equals > 0 && pair.endsWith("=") && !pair.equals("le=")) {
                        names.add(pair.substring(0, equals));
                    }
                }
            }
        }
    }
}

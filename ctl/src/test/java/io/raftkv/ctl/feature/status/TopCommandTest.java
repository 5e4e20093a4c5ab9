package io.raftkv.ctl.feature.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TopCommandTest {
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    @TempDir
    private Path home;

    /** Returns the metrics of an agent that has served the given number of reads with a 90% cache hit rate. */
    private static String metrics(long started, long reads) {
        return """
                process_start_time_seconds %d
                kvstore_storage_operations_total{operation="get",status="cache_hit"} %d
                kvstore_storage_operations_total{operation="get",status="success"} %d
                kvstore_storage_operation_duration_seconds_bucket{operation="get",le="0.005"} %d
                kvstore_storage_operation_duration_seconds_bucket{operation="get",le="+Inf"} %d
                """.formatted(started, reads * 9 / 10, reads / 10, reads, reads);
    }

    @Test
    void shouldShowPerNodeActivitySinceLastSample() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            String endpoints = cluster.endpoints();
            cluster.node(1).measure(metrics(1, 5000), metrics(1, 6000));
            cluster.node(2).measure(metrics(1, 5000), metrics(2, 10)); // restarts between the samples
            cluster.node(3).stop();

            CtlRun run = CtlRun.with(home)
                    .endpoints(endpoints)
                    .run("top", "--interval", "200ms", "--count", "1", "-o", "json");

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
            JsonNode nodes = Json.mapper().readTree(run.outBytes()).path("nodes");
            assertThat(nodes.get(0).path("operations").asDouble()).isBetween(1.0, 5000.0);
            assertThat(nodes.get(0).path("p99_millis").asDouble()).isEqualTo(5);
            assertThat(nodes.get(0).path("cache_hit_percent").asInt()).isEqualTo(90);
            assertThat(nodes.get(1).path("operations").isNumber()).isFalse();
            assertThat(nodes.get(2).path("state").asText()).isEqualTo("down");
        }
    }

    @Test
    void shouldRespondToKeyboardInput() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.node(3).applied(995);
            // The keys l, 1, 0 and q sort by lag, show the first row's details, return to the table, and quit.
            CtlRun run = CtlRun.with(home)
                    .endpoints(cluster.endpoints())
                    .terminal()
                    .input("l10q")
                    .run("top", "--interval", "1m", "--no-color");

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
            List<String> screens = List.of(run.out().split(Pattern.quote(CLEAR_SCREEN)));
            assertThat(screens).hasSize(5);
            assertThat(screens.get(1)).containsSubsequence("node1", "node2", "node3", "q quit");
            assertThat(screens.get(2)).containsSubsequence("node3", "node2", "node1");
            assertThat(screens.get(3)).startsWith("node3  follower  up").doesNotContain("node1");
            assertThat(screens.get(4)).isEqualTo(screens.get(2));
        }
    }

    @Test
    void shouldPrintOnlyMetricsWhenOutputIsRedirected() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun run =
                    CtlRun.with(home).endpoints(cluster.endpoints()).run("top", "--interval", "10ms", "--count", "2");

            assertThat(run.outLines()).hasSize(6).noneMatch(line -> line.contains("quit"));
            assertThat(run.out()).doesNotContain("\033");
        }
    }
}

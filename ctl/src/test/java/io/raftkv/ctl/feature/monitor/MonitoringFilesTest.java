package io.raftkv.ctl.feature.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Tests that alerts, dashboards and runbooks refer only to pages and metrics that exist. */
final class MonitoringFilesTest {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final Path MONITORING = PROJECT.resolve("packaging/monitoring");
    private static final Pattern METRIC =
            Pattern.compile("\\b((?:kvstore|raftkv)_\\w+?)(?:_bucket|_sum|_count)?\\b(?!:)");
    private static final int COLUMNS = 24;

    @TempDir
    Path directory;

    @Test
    void shouldHaveRunbookAndTestForEveryAlert() throws IOException {
        List<String> alerts = MonitoringFiles.alertNames();
        String tests = "";
        for (String file : List.of(
                "raftkv_alerts.yml",
                "raftkv_more_alerts.yml",
                "raftkv_backup_alerts.yml",
                "raftkv_growth_alerts.yml")) {
            tests += Files.readString(MONITORING.resolve("tests").resolve(file));
        }
        assertThat(alerts).hasSizeGreaterThan(20).doesNotHaveDuplicates();
        for (String alert : alerts) {
            assertThat(PROJECT.resolve("runbooks/alerts").resolve(alert + ".md"))
                    .exists();
            assertThat(tests).contains("name: " + alert + "\n");
        }
        try (var pages = Files.list(PROJECT.resolve("runbooks/alerts"))) {
            assertThat(pages.map(page -> page.getFileName().toString().replace(".md", "")))
                    .as("pages without an alert")
                    .allMatch(name -> name.equals("README") || alerts.contains(name));
        }
    }

    @Test
    void shouldReferenceExistingRunbookInEveryAlert() throws IOException {
        for (String file : List.of("raftkv_alerts.yml", "raftkv_more_alerts.yml")) {
            Matcher page = Pattern.compile("runbook: \"(\\w+)\"").matcher(Files.readString(MONITORING.resolve(file)));
            while (page.find()) {
                CtlRun shown = CtlRun.with(directory).run("runbook", "show", page.group(1));
                assertThat(shown.out()).startsWith(page.group(1));
            }
        }
    }

    @Test
    void shouldReferenceOnlyExistingMetrics() throws IOException {
        String known = Files.readString(PROJECT.resolve("agent/docs/metrics.md"));
        for (Map.Entry<String, String> file : MonitoringFiles.of(Context.LOCAL).entrySet()) {
            Matcher metric = METRIC.matcher(file.getValue().replaceAll("raftkv_\\w+\\.yml|name: raftkv_\\w+", ""));
            while (metric.find()) {
                assertThat(known).as(file.getKey()).contains("`" + metric.group(1) + "`");
            }
        }
    }

    @Test
    void shouldDrawDashboardsWithoutOverlapsOrUnknownVariables() throws IOException {
        for (String name : List.of("overview", "storage", "cluster")) {
            JsonNode dashboard = Json.mapper()
                    .readTree(MONITORING
                            .resolve("grafana/dashboards/" + name + ".json")
                            .toFile());
            assertThat(dashboard.path("uid").asText()).isEqualTo("raftkv-" + name);
            Set<Integer> ids = new HashSet<>();
            Set<String> cells = new HashSet<>();
            for (JsonNode panel : dashboard.path("panels")) {
                String title = panel.path("title").asText();
                assertThat(ids.add(panel.path("id").asInt())).as(title).isTrue();
                assertThat(panel.path("description").asText()).as(title).isNotEmpty();
                assertThat(panel.path("fieldConfig")
                                .path("defaults")
                                .path("unit")
                                .asText())
                        .as(title)
                        .isNotEmpty();
                JsonNode position = panel.path("gridPos");
                assertThat(position.path("x").asInt() + position.path("w").asInt())
                        .isLessThanOrEqualTo(COLUMNS);
                for (int x = 0; x < position.path("w").asInt(); x++) {
                    for (int y = 0; y < position.path("h").asInt(); y++) {
                        String cell = (position.path("x").asInt() + x) + ","
                                + (position.path("y").asInt() + y);
                        assertThat(cells.add(cell)).as("%s overlaps", title).isTrue();
                    }
                }
                panel.findValuesAsText("expr")
                        .forEach(expression -> assertThat(
                                        expression.replaceAll("\\$(cluster|instance|__rate_interval)\\b", ""))
                                .as(title)
                                .doesNotContain("$"));
            }
        }
    }

    @Test
    void shouldWriteTheTargetsOfTheContext() throws IOException {
        Path contexts = directory.resolve("contexts.yaml");
        Files.writeString(contexts, """
                contexts:
                - name: berlin
                  endpoints: [https://a.example:8443, "https://b.example:8443"]
                  tls: {ca: /etc/ssl/ours.pem}
                """);
        CtlRun.Setup berlin = CtlRun.with(directory)
                .environment("RAFTKVCTL_CONFIG", contexts.toString())
                .environment("RAFTKVCTL_CONTEXT", "berlin");
        Path into = directory.resolve("prometheus");

        CtlRun written = berlin.run("monitor", "generate", into.toString());

        assertThat(written.code().value()).as(written.err()).isZero();
        Map<?, ?> configuration = new Yaml().load(Files.readString(into.resolve("prometheus.yml")));
        Map<?, ?> job = (Map<?, ?>) ((List<?>) configuration.get("scrape_configs")).get(0);
        assertThat(job.toString())
                .contains("a.example:8443", "b.example:8443", "cluster=berlin", "scheme=https", "/etc/ssl/ours.pem")
                .doesNotContain("node1");
        List<String> files = new ArrayList<>(written.outLines());
        assertThat(files).allSatisfy(file -> assertThat(Path.of(file)).exists());

        Files.writeString(into.resolve("raftkv_alerts.yml"), "# geprüft", StandardCharsets.ISO_8859_1);
        assertThat(berlin.run("monitor", "generate", into.toString()).err())
                .contains("raftkv_alerts.yml already exists with different contents");
    }
}

package io.raftkv.ctl.feature.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.ctl.testing.SmallDisk;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs a real Prometheus against a real cluster, with the files that {@code monitor generate} writes. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class MonitoringIT {
    private static final Path MONITORING =
            Path.of("../packaging/monitoring").toAbsolutePath().normalize();
    private static final List<String> RULE_FILES = List.of("raftkv_alerts.yml", "raftkv_more_alerts.yml");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /**
     * Alerts that the injected faults may trigger as side effects. Nodes that are down eventually count as missing
     * members, and reads of a nonexistent key never hit the cache.
     */
    private static final Set<String> SIDE_EFFECT_ALERTS = Set.of("RaftMembersDown", "LowCacheHitRate");
    /** The alerts evaluate ratios of requests, so a few requests per scrape interval are enough. */
    private static final long READ_INTERVAL_MILLIS = 100;

    /** Matches the durations in a rule file: evaluation intervals, {@code for} clauses and range selectors. */
    private static final Pattern RULE_DURATION = Pattern.compile("(?<=for: |interval: |\\[)\\d+[smh]");

    @TempDir
    Path home;

    private CtlRun ctl(String... arguments) {
        return CtlRun.with(home)
                .environment(
                        "RAFTKV_AGENT",
                        Path.of("../agent/target/dist/bin/raftkv-agent")
                                .toAbsolutePath()
                                .toString())
                .environment("RAFTKVCTL_TIMEOUT", "3m")
                .run(arguments);
    }

    private CtlRun succeed(String... arguments) {
        CtlRun run = ctl(arguments);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    @AfterEach
    void stopPlayground() {
        ctl("playground", "stop");
        ctl("playground", "stop", "--name", "twin");
    }

    @Test
    void shouldShowDataInEveryPanelAndNoAlertOnAHealthyCluster() throws Exception {
        succeed("playground", "start", "--nodes", "3");
        Path configuration = generate();
        for (String rules : RULE_FILES) {
            Path file = configuration.resolveSibling(rules);
            Files.writeString(file, Files.readString(file).replaceAll("interval: \\d+[sm]", "interval: 1s"));
        }

        try (PrometheusServer server = PrometheusServer.start(configuration, home);
                PrometheusClient prometheus = new PrometheusClient(server.url(), ClientTlsFiles.NONE, TIMEOUT)) {
            Await.that(
                    "every node is scraped",
                    TIMEOUT,
                    () -> prometheus.targets().stream()
                                    .filter(target ->
                                            "up".equals(target.path("health").asText()))
                                    .count()
                            == 3);
            // Rates need an increase between two scrapes.
            succeed("playground", "traffic", "--duration", "3s");
            succeed("kv", "put", "often", "read", "--context", "playground");
            for (int i = 0; i < 30; i++) {
                succeed("kv", "get", "often", "--context", "playground");
            }
            succeed("snapshot", "create", "--context", "playground");

            for (String name : List.of("overview", "storage", "cluster")) {
                for (String expression : expressions(name)) {
                    Await.that(name + ": " + expression, TIMEOUT, () -> hasData(prometheus.query(expression)));
                }
            }
            CtlRun check = ctl("monitor", "check", "--prometheus", server.url(), "--context", "playground");
            assertThat(check.code()).as(check.out() + check.err()).isEqualTo(ExitCode.OK);
            awaitNoAlert(prometheus);

            succeed("playground", "kill", "node2");
            Await.that(
                    "the target is down",
                    TIMEOUT,
                    () -> ctl("monitor", "check", "--prometheus", server.url(), "--context", "playground")
                            .out()
                            .contains("node2 is a target, but the scrape fails"));

            String original = Files.readString(configuration);
            Files.writeString(configuration, original.replace("job_name: 'raftkv'", "job_name: 'kv'"));
            server.reload();
            Await.that(
                    "the check reports the unmatched job name",
                    TIMEOUT,
                    () -> ctl("monitor", "check", "--prometheus", server.url(), "--context", "playground")
                            .out()
                            .contains("node1 has a job name that the alert rules do not match: kv"));
        }
    }

    /** An evaluation between the nodes' first scrapes counts too few members, and its alert is pending until the next one. */
    private static void awaitNoAlert(PrometheusClient prometheus) throws Exception {
        AtomicReference<List<JsonNode>> active = new AtomicReference<>();
        try {
            Await.that("every rule has been evaluated without an alert", TIMEOUT, () -> {
                active.set(prometheus.alertingRules().stream()
                        .filter(rule -> !rule.path("health").asText().equals("ok") || isUnexpectedAlert(rule))
                        .toList());
                return active.get().isEmpty();
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", except: " + active, e);
        }
    }

    /** Alerts about latency and disk space depend on the machine, which runs other tests too. */
    private static boolean isUnexpectedAlert(JsonNode rule) {
        return !rule.path("alerts").isEmpty()
                && !rule.path("name").asText().matches(".*(Slow|Latency|DataDiskFills).*");
    }

    /** Divides all durations in the rules by 30, so that a condition that must hold for a minute needs two seconds. */
    @Test
    @Tag("weekly-processes")
    void shouldFireAlertsDuringRealFault() throws Exception {
        succeed("playground", "start", "--nodes", "3");
        Path configuration = generate();
        for (String rules : RULE_FILES) {
            Path file = configuration.resolveSibling(rules);
            Files.writeString(
                    file,
                    RULE_DURATION
                            .matcher(Files.readString(file))
                            .replaceAll(
                                    time -> Duration.parse("PT" + time.group()).toSeconds() / 30 + "s")
                            .replace("4 * 3600", "4 * 3600 / 30"));
        }

        try (PrometheusServer server = PrometheusServer.start(configuration, home);
                PrometheusClient prometheus = new PrometheusClient(server.url(), ClientTlsFiles.NONE, TIMEOUT)) {
            succeed("playground", "kill", "node3");
            awaitFiring(prometheus, "ServiceDown", "RaftQuorumAtRisk");
            succeed("playground", "kill", "node2");
            ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
            Future<?> reading = client.scheduleWithFixedDelay(
                    missingKeyReader(prometheus), 0, READ_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            try {
                awaitFiring(prometheus, "ServiceDown", "RaftNoLeader", "HighErrorRate");
                succeed("node", "start", "node2", "--context", "playground");
                succeed("node", "start", "node3", "--context", "playground");
                awaitFiring(prometheus, "LowCacheHitRate");
            } finally {
                reading.cancel(false);
                client.shutdown();
                client.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }

            Path nodes = home.resolve(".local/state/raftkvctl/playgrounds/playground");
            Path snapshots = nodes.resolve("node2/data/snapshots");
            try (SmallDisk full = SmallDisk.at(snapshots, 4)) {
                full.fill();
                assertThat(ctl("snapshot", "create", "--node", "node2", "--context", "playground")
                                .code())
                        .isNotEqualTo(ExitCode.OK);
                awaitFiring(prometheus, "SnapshotFailing");
            }
            succeed("snapshot", "create", "--node", "node2", "--context", "playground");
            awaitFiring(prometheus);

            // Scrape a node of another cluster under this cluster's name.
            String original = Files.readString(configuration);
            Files.writeString(
                    configuration, original.replaceFirst(" +- '127", "          - '" + startSecondCluster() + "'\n$0"));
            server.reload();
            awaitFiring(prometheus, "RaftSplitBrain");
            Files.writeString(configuration, original);
            server.reload();
            awaitFiring(prometheus);

            crashByCorruptingState("node3", nodes.resolve("node3/data/state"), prometheus);
            succeed("node", "start", "node3", "--context", "playground");
            awaitFiring(prometheus, "WalErrors");

            // A node samples the leader once per second, so a fast machine needs many transfers per counted change.
            Await.that("FrequentLeaderChanges fires", TIMEOUT, () -> {
                succeed("leader", "transfer", "--context", "playground", "--yes");
                return firing(prometheus).contains("FrequentLeaderChanges");
            });
            awaitFiring(prometheus, "WalErrors", "FrequentLeaderChanges");
        }
    }

    /** Starts a separate single-node cluster and returns the node's host and port. */
    private String startSecondCluster() {
        String started =
                succeed("playground", "start", "--nodes", "1", "--name", "twin").out();
        return started.replaceFirst("(?s).*http://([0-9.:]+).*", "$1");
    }

    /** Corrupts the node's newest SST files, and triggers a read of them, which makes the node exit. */
    private void crashByCorruptingState(String node, Path state, PrometheusClient prometheus) throws Exception {
        succeed("snapshot", "create", "--node", node, "--context", "playground");
        List<Path> before = sstFiles(state);
        // Use a long key. A node caches the metadata of recently written short keys, so overwriting one reads nothing.
        String key = "long".repeat(20);
        succeed("kv", "put", key, "before", "--context", "playground");
        succeed("snapshot", "create", "--node", node, "--context", "playground");
        // Keep the older SST files intact, because the next start needs the snapshot that contains only those files.
        List<Path> written = new ArrayList<>(sstFiles(state));
        written.removeAll(before);
        for (Path table : written) {
            try (FileChannel channel = FileChannel.open(table, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[16]), 0);
            }
        }
        succeed("kv", "put", key, "after", "--context", "playground");
        Await.that(
                node + " has exited",
                TIMEOUT,
                () -> prometheus.targets().stream()
                        .anyMatch(target -> "down".equals(target.path("health").asText())));
    }

    private static List<Path> sstFiles(Path state) throws IOException {
        return LiveFiles.walk(state)
                .filter(file -> file.toString().endsWith(".sst"))
                .toList();
    }

    /** Returns a task that reads a nonexistent key from every agent and ignores the responses. */
    private static Runnable missingKeyReader(PrometheusClient prometheus) {
        HttpClient client = HttpClient.newHttpClient();
        List<HttpRequest> requests = prometheus.targets().stream()
                .map(target -> target.path("scrapeUrl").asText().replace("/metrics", "/keys/none"))
                .map(key ->
                        HttpRequest.newBuilder(URI.create(key)).timeout(TIMEOUT).build())
                .toList();
        return () -> {
            for (HttpRequest request : requests) {
                try {
                    client.send(request, BodyHandlers.discarding());
                } catch (IOException down) {
                    // The agent is down, so continue with the next one.
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            }
        };
    }

    /**
     * Waits until exactly the given alerts fire. {@link #SIDE_EFFECT_ALERTS} are tolerated unless no alert is expected.
     */
    private static void awaitFiring(PrometheusClient prometheus, String... alerts) throws Exception {
        Set<String> expected = Set.of(alerts);
        AtomicReference<Set<String>> firing = new AtomicReference<>();
        try {
            Await.that("exactly these alerts fire: " + expected, TIMEOUT, () -> {
                firing.set(firing(prometheus).stream()
                        .filter(name ->
                                expected.isEmpty() || expected.contains(name) || !SIDE_EFFECT_ALERTS.contains(name))
                        .collect(Collectors.toSet()));
                return firing.get().equals(expected);
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", but these alerts were firing: " + firing, e);
        }
    }

    private static Set<String> firing(PrometheusClient prometheus) {
        return prometheus.alertingRules().stream()
                .filter(rule -> rule.path("state").asText().equals("firing"))
                .map(rule -> rule.path("name").asText())
                .collect(Collectors.toSet());
    }

    /** Generates a Prometheus configuration that scrapes only this test's agents, once per second. */
    private Path generate() throws IOException {
        Path files = home.resolve("monitoring");
        succeed("monitor", "generate", files.toString(), "--context", "playground");
        Path configuration = files.resolve("prometheus.yml");
        return Files.writeString(
                configuration,
                Files.readString(configuration)
                        .replace("_interval: 15s", "_interval: 1s")
                        .replaceFirst("(?s)  - job_name: 'node'.*(?=rule_files:)", ""));
    }

    private static boolean hasData(List<JsonNode> samples) {
        return samples.stream()
                .map(sample -> sample.path("value").path(1).asText())
                .anyMatch(value -> !value.equals("NaN"));
    }

    /** Returns the dashboard's queries, with the variables replaced as Grafana does when all nodes are selected. */
    private static List<String> expressions(String dashboard) throws Exception {
        List<String> expressions = new ArrayList<>();
        Json.mapper()
                .readTree(MONITORING
                        .resolve("grafana/dashboards/" + dashboard + ".json")
                        .toFile())
                .path("panels")
                .forEach(panel -> expressions.addAll(panel.findValuesAsText("expr")));
        return expressions.stream()
                .map(text -> text.replace("$cluster", ".*")
                        .replace("$instance", ".*")
                        .replace("$__rate_interval", "1m"))
                .toList();
    }

    @Test
    @Tag("weekly-processes")
    void shouldFireEachAlertWhileItsFaultLastsAndNotBeforeOrAfter() throws Exception {
        for (String tests : List.of(
                "raftkv_alerts.yml",
                "raftkv_more_alerts.yml",
                "raftkv_backup_alerts.yml",
                "raftkv_growth_alerts.yml")) {
            PrometheusServer.run(
                    0,
                    null,
                    "promtool",
                    "test",
                    "rules",
                    MONITORING.resolve("tests").resolve(tests).toString());
        }
        PrometheusServer.run(
                0,
                null,
                "promtool",
                "check",
                "rules",
                "--lint=all",
                "--lint-fatal",
                MONITORING.resolve("raftkv_alerts.yml").toString(),
                MONITORING.resolve("raftkv_more_alerts.yml").toString());
    }
}

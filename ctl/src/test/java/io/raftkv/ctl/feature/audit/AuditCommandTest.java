package io.raftkv.ctl.feature.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests raftkvctl's local audit log, and how {@code audit list} merges it with the nodes' audit logs. */
final class AuditCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... line) {
        return CtlRun.with(home).endpoints(cluster.endpoints()).run(line);
    }

    private Path auditLog() {
        return home.resolve(".local/state/raftkvctl/audit/audit.log");
    }

    private List<JsonNode> lines() throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(auditLog())) {
            lines.add(Json.mapper().readTree(line));
        }
        return lines;
    }

    @Test
    void shouldAuditCommandAtStartAndEnd() throws IOException {
        assertThat(run("remove", "node3", "--yes").code()).isEqualTo(ExitCode.OK);

        List<JsonNode> lines = lines();
        assertThat(lines).extracting(line -> line.path("phase").asText()).containsExactly("begun", "ended");
        assertThat(lines)
                .extracting(line -> line.path("argv").toString())
                .containsOnly("[\"remove\",\"node3\",\"--yes\"]");
        assertThat(lines.get(0).path("id")).isEqualTo(lines.get(1).path("id"));
        assertThat(lines.get(0).path("operator").path("user").asText()).isEqualTo(System.getProperty("user.name"));
        assertThat(lines.get(1).path("exit_code").asInt(-1)).isZero();
        assertThat(lines.get(1).path("cluster").asText()).startsWith("7f3a0000");
        assertThat(lines.get(1).path("context").asText()).isEqualTo("endpoints");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(auditLog())))
                .isEqualTo("rw-------");
    }

    @Test
    void shouldRecordRepeatedOptions() throws IOException {
        run("config", "apply", "--set", "log.level=info", "--set", "log.access=true", "--yes");

        assertThat(lines().get(0).path("argv"))
                .extracting(JsonNode::asText)
                .containsExactly("config", "apply", "--set", "log.level=info", "--set", "log.access=true", "--yes");
    }

    @Test
    void shouldRecordExitCodeOfFailedCommand() throws IOException {
        cluster.lease().heldBy("alice@ops1 pid 4711", "upgrade run");
        assertThat(run("remove", "node2", "--yes").code()).isEqualTo(ExitCode.LOCKED);
        assertThat(lines().get(1).path("exit_code").asInt()).isEqualTo(9);
    }

    @Test
    void shouldRedactValuesAndSecrets() throws IOException {
        Files.writeString(home.resolve("token"), "very-secret-token");
        run(
                "kv",
                "put",
                "greeting",
                "hunter2",
                "--token-file",
                home.resolve("token").toString());

        String content = Files.readString(auditLog());
        assertThat(content).contains("greeting", "***").doesNotContain("hunter2", "very-secret-token");
        assertThat(content).contains("--token-file");
    }

    @Test
    void shouldExcludeEntriesAfterUntilTime() {
        run("remove", "node3", "--yes");

        assertThat(run("audit", "list", "--local", "--until", "2999-01-01").out())
                .contains("remove node3");
        assertThat(run("audit", "list", "--local", "--until", "30d").out())
                .contains("TIME")
                .doesNotContain("remove");
        assertThat(run("audit", "list", "--since", "1h", "--until", "2h").code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldNotAuditReadOnlyCommands() {
        run("status");
        run("doctor", "--node", "absent");
        run("remove", "node3", "--dry-run");
        run("audit", "list");
        run("remove");
        assertThat(auditLog()).doesNotExist();
    }

    @Test
    void shouldNotFailCommandWhenAuditLogIsUnwritable() throws IOException {
        Files.createDirectories(auditLog());

        CtlRun run = run("remove", "node3", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).containsOnlyOnce("this command could not be recorded in the audit log");
    }

    @Test
    void shouldMergeAllAuditLogsChronologically() throws IOException {
        Instant now = Instant.now();
        cluster.node(1)
                .audit(
                        entry("node1", now.minusSeconds(10), "r-1", null, 200, null),
                        entry("node1", now.minusSeconds(60), "r-0", null, 200, null));
        // node2 only forwarded request r-1, so the list must show that request once.
        cluster.node(2).audit(entry("node2", now.minusSeconds(9), "r-1", true, 200, null));
        cluster.node(3).audit(entry("node3", now.minusSeconds(30), "r-2", null, 401, "UNAUTHENTICATED"));
        run("kv", "put", "greeting", "hunter2");

        CtlRun table = run("audit", "list");
        assertThat(table.code()).as(table.err()).isEqualTo(ExitCode.OK);
        assertThat(table.outLines()).hasSize(5);
        assertThat(table.outLines().get(1)).contains("local", "kv put greeting ***", "ok");
        assertThat(table.outLines().get(2))
                .contains("node1", "alice (alice@ops1)", "POST /cluster/remove", "node_id=node3");
        assertThat(table.outLines().get(3)).contains("node3", "UNAUTHENTICATED");

        JsonNode json =
                Json.mapper().readTree(run("audit", "list", "-o", "json").out());
        assertThat(json.path("kind").asText()).isEqualTo("AuditList");
        assertThat(json.path("entries")).hasSize(4);
        assertThat(json.path("entries").get(1).path("request_id").asText()).isEqualTo("r-1");
        assertThat(run("audit", "list", "--local").outLines()).hasSize(2);
        assertThat(run("audit", "list", "--cluster").outLines()).hasSize(4);
        assertThat(run("audit", "list", "--node", "node3").outLines()).hasSize(2);
        assertThat(run("audit", "list", "--limit", "2").err()).contains("there are older events");
        assertThat(run("audit", "list", "--node", "nobody").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run("audit", "list", "--since", "2026-01-01 00:00").outLines())
                .hasSize(5);
        assertThat(run("audit", "list", "--since", "2h ago").outLines()).hasSize(5);
        assertThat(run("audit", "list", "--since", "lately").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldReportPartialResultWhenNodeIsUnreachable() {
        cluster.node(3).stop();
        CtlRun run = run("audit", "list");
        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("node3 is missing from this list");
    }

    @Test
    void shouldExitWithPartialIfTheEventLogCannotBeRead() {
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).failNext(ErrorCode.INTERNAL);
        }

        CtlRun run = run("audit", "list");

        assertThat(run.err()).contains("former members are missing").doesNotContain("is missing from this list");
        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
    }

    @Test
    void shouldSkipTruncatedLine() throws IOException {
        run("remove", "node3", "--yes");
        Files.writeString(auditLog(), "{\"v\":1,\"time\":\"20", StandardOpenOption.APPEND);
        run("kv", "put", "greeting", "x");

        assertThat(run("audit", "list", "--local").outLines()).hasSize(3);
    }

    @Test
    void shouldShowACommandThatWasKilled() throws IOException {
        run("remove", "node3", "--yes");
        List<String> lines = Files.readAllLines(auditLog());
        Files.writeString(auditLog(), lines.get(0) + "\n");

        assertThat(run("audit", "list", "--local").out()).contains("not ended");
    }

    private static AuditEntry entry(
            String node, Instant time, String request, Boolean forwarded, int status, String code) {
        return new AuditEntry(
                1,
                time.toString(),
                node,
                request,
                "alice",
                "alice@ops1",
                "10.0.0.2",
                null,
                null,
                forwarded,
                "POST /cluster/remove",
                Map.of("node_id", "node3"),
                7L,
                "9f2c",
                status,
                code,
                Duration.ofMillis(41).toMillis(),
                null);
    }
}

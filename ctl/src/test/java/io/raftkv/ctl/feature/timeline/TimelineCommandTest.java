package io.raftkv.ctl.feature.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.audit.RotatingAuditWriter;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code timeline} against fake agents that have no node history. */
final class TimelineCommandTest {
    @TempDir
    private Path home;

    private CtlRun run(FakeCluster cluster, String... line) {
        return CtlRun.with(home).endpoints(cluster.endpoints()).run(line);
    }

    @Test
    void shouldShowAvailableEventsAndReportMissingSources() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            run(cluster, "kv", "delete", "<b>|", "--yes");

            CtlRun run = run(cluster, "timeline", "-o", "markdown");
            CtlRun withoutPrometheus = run(cluster, "timeline", "--prometheus", "127.0.0.1:1", "--timeout", "300ms");

            assertThat(run.code()).isEqualTo(ExitCode.OK);
            assertThat(run.out()).startsWith("# Timeline of endpoints, ").contains(": kv delete \\<b\\>\\|");
            assertThat(withoutPrometheus.code()).isEqualTo(ExitCode.PARTIAL);
            assertThat(withoutPrometheus.out()).contains("kv delete", "prometheus: alerts missing");
        }
    }

    @Test
    void shouldNotShowTheSpanOfRepeatedEventsAsADuration() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            RotatingAuditWriter auditLog =
                    new RotatingAuditWriter(home.resolve(".local/state/raftkvctl/audit"), 1 << 20, 1);
            for (int minutes = 8; minutes > 0; minutes -= 2) {
                auditLog.append(completed(minutes, "compact"));
            }

            assertThat(run(cluster, "timeline").out())
                    .containsPattern(":\\d\\d( [A-Z]+)? +eva@ops1: compact, 4 times \\(repeated until ");
        }
    }

    @Test
    void shouldShowAScheduledBackupThatFailedBeforeItContactedTheCluster() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.with(home).run("context", "add", "prod", "--endpoints", cluster.endpoints());
            CtlRun.with(home).run("backup", "create", "--context", "prod", "--repo", "unmounted");

            assertThat(CtlRun.with(home).run("timeline").out())
                    .containsPattern("backup create .*failed with exit code 4");
        }
    }

    @Test
    void shouldOmitCommandsThatChangedNothing(@TempDir Path tree) throws Exception {
        Files.writeString(tree.resolve("a"), "1");
        try (FakeCluster cluster = FakeCluster.of(3)) {
            for (int i = 0; i < 2; i++) {
                assertThat(run(cluster, "node", "drain", "node2", "--yes").code())
                        .isEqualTo(ExitCode.OK);
                assertThat(run(cluster, "node", "undrain", "node3", "--yes").code())
                        .isEqualTo(ExitCode.OK);
                assertThat(run(
                                        cluster,
                                        "kv",
                                        "import",
                                        "--dir",
                                        tree.toString(),
                                        "--prefix",
                                        "app/",
                                        "--prune",
                                        "--yes")
                                .code())
                        .isEqualTo(ExitCode.OK);
            }

            assertThat(run(cluster, "timeline", "--verbose").out())
                    .containsOnlyOnce("node drain node2")
                    .containsOnlyOnce("kv import")
                    .doesNotContain("undrain", " times");
        }
    }

    @Test
    void shouldNotShowARepairAsFailed() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            run(cluster, "node", "drain", "node2", "--yes");
            run(cluster, "doctor", "--fix", "--yes");

            assertThat(run(cluster, "timeline").out()).contains("doctor --fix, found problems");
        }
    }

    @Test
    void shouldListRoutineCommandsOnlyOnRequestAndInJson() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            new RotatingAuditWriter(home.resolve(".local/state/raftkvctl/audit"), 1 << 20, 1)
                    .append(completed(1, "snapshot"));

            assertThat(run(cluster, "timeline").out())
                    .doesNotContain("eva@ops1")
                    .contains("add --verbose");
            assertThat(run(cluster, "timeline", "--verbose").out()).contains("eva@ops1: snapshot");
            assertThat(run(cluster, "timeline", "-o", "json").out()).contains("eva@ops1: snapshot");
        }
    }

    private static String completed(int minutesAgo, String command) {
        return Json.text(new CommandAuditEntry(
                1,
                Instant.now().minusSeconds(60L * minutesAgo).toString(),
                CommandAuditEntry.Phase.ENDED,
                "id" + minutesAgo,
                new OperatorIdentity("eva", null, "ops1", null),
                7,
                "1.3.0",
                "endpoints",
                null,
                List.of(command),
                null,
                0,
                0L,
                null));
    }
}

package io.raftkv.ctl.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportCommandTest {
    @TempDir
    Path home;

    @Test
    void shouldOmitKeysValuesAndSecretsAndEscapeNamesInEveryFormat() throws IOException {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.Setup setup =
                    CtlRun.with(home).endpoints(cluster.endpoints()).environment("RAFTKVCTL_TOKEN", "planted-token");
            setup.run("kv", "put", "planted-key", "planted-value");
            setup.run("kv", "delete", "planted-key");
            assertThat(setup.run("audit", "list", "--local").out()).contains("planted-key");
            cluster.node(1).configure("auth.secret", "planted-secret", "file", false);
            cluster.node(1)
                    .audit(new AuditEntry(
                            1,
                            Instant.now().minusSeconds(9).toString(),
                            "node1",
                            "1",
                            "ada",
                            "<b>*x*",
                            "10.0.0.1",
                            null,
                            null,
                            null,
                            "POST /admin/tokens",
                            Map.of("name", "planted-target"),
                            null,
                            null,
                            200,
                            null,
                            1,
                            null));
            Path page = home.resolve("report.html");

            for (String format : List.of("table", "json", "yaml", "markdown")) {
                CtlRun run = setup.run("report", "-o", format, "--html", page.toString());
                assertThat(run.out() + run.err()).contains("ada (").doesNotContain("planted");
            }

            assertThat(Files.readString(page)).contains("ada (&lt;b&gt;*x*)").doesNotContain("planted");
            assertThat(setup.run("report", "-o", "markdown").out()).contains("ada (\\<b\\>\\*x\\*)");
        }
    }

    @Test
    void shouldPrintNothingForCronAfterDueItemsAreSignedOff() throws IOException {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            cluster.node(1).uptimeSeconds(Duration.ofDays(100).toSeconds());
            CtlRun.Setup setup = CtlRun.with(home).endpoints(cluster.endpoints());

            CtlRun due = setup.run("report", "--only-if-due", "-o", "name");
            assertThat(due.outLines()).containsExactly("security", "performance", "recovery");
            assertThat(due.code()).isEqualTo(ExitCode.UNHEALTHY);

            assertThat(setup.run("report", "--done", "Security, performance", "--done", "recovery")
                            .code())
                    .isEqualTo(ExitCode.OK);
            CtlRun after = setup.run(
                    "report",
                    "--only-if-due",
                    "--html",
                    home.resolve("report.html").toString());
            assertThat(after.out() + after.err()).isEmpty();
            assertThat(after.code()).isEqualTo(ExitCode.OK);
            assertThat(home.resolve("report.html")).content().contains("signed off on");
        }
    }

    @Test
    void shouldRejectInvalidOptionsWithoutSendingRequests() throws IOException {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.Setup setup = CtlRun.with(home).endpoints(cluster.endpoints());

            assertThat(setup.run("report", "--done", "dogs").err()).contains("there is no item 'dogs'", "docs");
            assertThat(setup.run("report", "--html", home.toString()).err()).contains("is a directory");
            assertThat(setup.run("report", "--html", home + "/no/r.html").err()).contains("no such file or directory");
            assertThat(cluster.node(1).requests()).isEmpty();
        }
    }
}

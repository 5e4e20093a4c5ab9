package io.raftkv.ctl.feature.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the {@code node} commands with fake agents and scripts for ssh, systemctl and journalctl. The files {@code
 * refusal}, {@code error}, {@code state} and {@code log.HOST} control the scripts' responses.
 */
@Tag("slow")
final class NodeCommandTest {
    private static final String SSH = """
            #!/bin/sh
            case " $* " in *" -O "*) exit 255 ;; esac
            for line; do case $line in host?) export HOST=$line ;; esac; done
            for file in "%1$s/refusal" "%1$s/refusal.$HOST"; do
                if [ -f "$file" ]; then cat "$file" >&2; exit 255; fi
            done
            PATH=%1$s/bin:$PATH; export PATH
            eval "$line"
            """;

    private static final String SYSTEMCTL = """
            #!/bin/sh
            echo "$*" >>"%1$s/calls"
            if [ -f "%1$s/error" ] && [ "$1" != show ]; then cat "%1$s/error" >&2; exit 1; fi
            case $1 in
                start) echo active >"%1$s/state" ;;
                stop) echo inactive >"%1$s/state" ;;
                show) echo LoadState=loaded; echo "ActiveState=$(cat "%1$s/state")"; echo SubState=x; echo MainPID=42 ;;
            esac
            """;

    private static final String JOURNALCTL = """
            #!/bin/sh
            echo "$*" >>"%1$s/calls"
            if [ -f "%1$s/log.$HOST" ]; then cat "%1$s/log.$HOST"; exit; fi
            printf '2026-01-01T00:00:00+0000 node3 raftkv-agent: first \\033[31m\\n'
            echo '2026-01-01T00:00:01+0000 node3 raftkv-agent: token=hunter22'
            """;

    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        Files.createDirectories(home.resolve("bin"));
        program("ssh", SSH);
        program("bin/systemctl", SYSTEMCTL);
        program("bin/journalctl", JOURNALCTL);
        Files.writeString(home.resolve("state"), "active\n");
        List<String> add = new ArrayList<>(List.of("context", "add", "prod"));
        for (int i = 1; i <= 3; i++) {
            add.addAll(
                    List.of("--node", "id=node" + i + ",http=" + cluster.node(i).url() + ",ssh=host" + i));
        }
        assertThat(run(add.toArray(String[]::new)).code()).isEqualTo(ExitCode.OK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void program(String name, String text) throws IOException {
        Path file = Files.writeString(home.resolve(name), text.formatted(home));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKVCTL_SSH", home.resolve("ssh").toString())
                .run(arguments);
    }

    private String calls() throws IOException {
        Path calls = home.resolve("calls");
        return Files.exists(calls) ? Files.readString(calls) : "";
    }

    @Test
    void shouldListNodesWithTheirHosts() throws Exception {
        cluster.node(3).stop();

        CtlRun run = run("node", "list");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines().get(0)).matches("NODE +ROLE +STATE +VERSION +LAG +HOST +SERVICE +HTTP");
        assertThat(run.outLines().get(1)).matches("node1 +leader +up .* host1 +raftkv +http.*");
        assertThat(run.outLines().get(3)).matches("node3 .* down .* host3 +raftkv +http.*");
        assertThat(run("node", "list", "-o", "name").outLines()).containsExactly("node1", "node2", "node3");
        assertThat(calls()).as("no host was asked").isEmpty();
    }

    @Test
    void shouldDescribeNodeFromAgentAndHostData() {
        CtlRun run = run("node", "describe", "node2");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .contains("role      follower  Voter\n")
                .contains("host      host2\n")
                .contains("service   raftkv  running, active (x), pid 42\n")
                .contains("data      /var/lib/raftkv\n");
    }

    @Test
    void shouldDescribeNodePartiallyWhenHostIsUnreachable() throws Exception {
        Files.writeString(home.resolve("refusal"), "ssh: connect to host host2 port 22: Connection refused\n");

        CtlRun run = run("node", "describe", "node2");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.out()).contains("state     up\n").contains("service   raftkv  not known\n");
        assertThat(run.err())
                .startsWith(
                        "warning: node2: host2 is unreachable over SSH: ssh: connect to host host2 port 22: Connection"
                                + " refused\n  try: check that the host is up");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssh: Could not resolve hostname host3: Name or service not known              | HOST_UNREACHABLE   | 14
            Host key verification failed.                                                 | HOST_KEY_UNKNOWN   | 15
            WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED!                              | HOST_KEY_CHANGED   | 15
            deploy@host3: Permission denied (publickey).                                  | HOST_ACCESS_DENIED | 5
            """)
    void shouldReportSshFailureAsJson(String message, String code, int exitCode) throws Exception {
        Files.writeString(home.resolve("refusal"), message + "\n");

        CtlRun run = run("node", "start", "node3", "-o", "json");

        JsonNode error = Json.mapper().readTree(run.err());
        assertThat(error.path("code").asText()).isEqualTo(code);
        assertThat(error.path("exit_code").asInt()).isEqualTo(exitCode);
        assertThat(error.path("remedy").asText()).isNotEmpty();
        assertThat(run.code().value()).isEqualTo(exitCode);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void shouldShowTheJournalWithoutSecrets() throws Exception {
        CtlRun run = run("node", "logs", "node3", "--since", "2h", "--lines", "5");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines()).hasSize(2);
        assertThat(run.out()).endsWith("token=[redacted]\n");
        assertThat(run.outLines().get(0)).endsWith("first \\u001B[31m");
        assertThat(calls()).contains("--lines=5").contains("--since=-7200s").contains("--unit=raftkv");
        assertThat(run("node", "logs", "node3", "-o", "json").outLines().get(0))
                .contains("\"kind\":\"LogLine\"")
                .contains("\"node\":\"node3\"");
        assertThat(run("node", "logs", "node3", "--since", "lately").code()).isEqualTo(ExitCode.USAGE);
        assertThat(run("node", "logs", "node3", "--lines", "-1").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldStartAServiceAndWaitForItsNode() throws Exception {
        Files.writeString(home.resolve("state"), "inactive\n");

        CtlRun plan = run("node", "start", "node3", "--dry-run");
        assertThat(plan.out())
                .isEqualTo("PLAN  Start node3 of prod\n  1. start service raftkv (inactive (x)) on host3\n"
                        + "  2. wait until node3 has caught up\n");
        assertThat(plan.err()).isEqualTo("DRY RUN: nothing changed\n");
        assertThat(calls()).doesNotContain("start --");

        CtlRun run = run("node", "start", "node3", "-q");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("node3  service running  agent up  follower\n");
        assertThat(calls()).contains("start -- raftkv");
    }

    @Test
    void shouldReportCatchUpTimeout() throws Exception {
        cluster.node(3).stop();
        Files.writeString(home.resolve("state"), "inactive\n");

        CtlRun run = run("node", "start", "node3", "--timeout", "3s");

        assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
        assertThat(run.err()).contains("node3 has not caught up within 3.0s").contains("raftkvctl node logs node3");
    }

    /** A node responds before the leader reaches it, and a short outage leaves it only a few entries behind. */
    @Test
    void shouldWaitUntilAStartedNodeKnowsTheLeader() throws Exception {
        cluster.node(3).stopReplicating(HealthProblem.NO_LEADER);
        Files.writeString(home.resolve("state"), "inactive\n");

        CtlRun run = run("node", "start", "node3", "--timeout", "1s");

        assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
        assertThat(run.err()).contains("node3 has not caught up");
    }

    /** Starting a service that is already running or in a crash loop would have no effect. */
    @Test
    void shouldRestartInsteadOfStartingAnUnresponsiveService() throws Exception {
        cluster.node(3).stop();
        for (String state : List.of("active", "activating")) {
            Files.writeString(home.resolve("state"), state + "\n");
            assertThat(run("node", "restart", "node3", "--dry-run").out())
                    .as(state)
                    .contains("1. node3: restart the unresponsive service raftkv on host3");
        }
        Files.writeString(home.resolve("state"), "active\n");
        assertThat(run("node", "start", "node3", "--timeout", "1s").err())
                .contains("already running, but does not respond; if this continues: raftkvctl node restart node3");

        Files.writeString(home.resolve("state"), "inactive\n");
        assertThat(run("node", "restart", "node3", "--dry-run").out())
                .contains("1. node3: start service raftkv on host3, which is down");
    }

    @Test
    void shouldRelaySystemdErrorWhenServiceFailsToStart() throws Exception {
        Files.writeString(home.resolve("state"), "failed\n");
        Files.writeString(home.resolve("error"), "Job for raftkv.service failed because of a test.\n");

        CtlRun run = run("node", "start", "node3");

        assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
        assertThat(run.err())
                .contains("node3: systemctl start raftkv failed: Job for raftkv.service failed because of a test.")
                .contains("raftkv-agent: first");
    }

    @Test
    void shouldRequireConfirmationToStop() throws Exception {
        CtlRun unconfirmed = run("node", "stop", "node3");
        assertThat(unconfirmed.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(run("node", "stop", "node3", "--dry-run").out()).startsWith("PLAN  Stop node3 of prod\n");
        assertThat(calls()).doesNotContain("stop --");

        cluster.node(3).stop();
        CtlRun run = run("node", "stop", "node3", "--yes", "-q");

        assertThat(run.out()).isEqualTo("node3  service stopped  agent down\n");
        assertThat(run.code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldRefuseStopThatWouldLoseQuorum() throws Exception {
        cluster.node(2).stop();

        CtlRun run = run("node", "stop", "node3", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err())
                .contains(
                        "without node3 the cluster would lose quorum: it needs 2 of its 3 voters, and only 1 would be left (node2 is"
                                + " down)")
                .contains("--accept-outage");
        assertThat(calls()).doesNotContain("stop --");
        assertThat(run("node", "stop", "node3", "--accept-outage", "--dry-run").out())
                .contains("OUTAGE ACCEPTED");
    }

    @Test
    void shouldNotCountFencedVoterTowardQuorum() throws Exception {
        cluster.node(3).vote().refuse();
        cluster.node(3).degrade("superseded: for the test");

        CtlRun run = run("node", "stop", "node1", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err())
                .contains(
                        "without node1 the cluster would lose quorum",
                        "only 1 would be left (node3 is reachable but does not vote)");
        assertThat(calls()).doesNotContain("stop --");
        assertThat(run("node", "restart", "node2", "--yes").err())
                .contains("without node2 the cluster would lose quorum");
        assertThat(run("node", "stop", "node3", "--dry-run").code())
                .as("the fenced node can be stopped")
                .isEqualTo(ExitCode.OK);
    }

    /** A node with a full disk is degraded, but still votes. */
    @Test
    void shouldCountADegradedVoterThatVotes() {
        cluster.node(3).degrade("less than storage.reserve is free");

        assertThat(run("node", "stop", "node2", "--dry-run").code()).isEqualTo(ExitCode.OK);
        assertThat(run("node", "restart", "node2", "--dry-run").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldNotStopANodeWhileAnotherIsFarBehind() {
        cluster.node(3).applied(520); // the leader is at 1000

        assertThat(run("node", "stop", "node2", "--yes").err()).contains("(node3 is 480 entries behind)");
        cluster.node(3).applied(900);
        assertThat(run("node", "stop", "node2", "--dry-run").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldFilterLogsByLevelAndHideLibraryLogsByDefault() throws Exception {
        Files.writeString(home.resolve("log.host1"), """
                2026-01-01T00:00:01+0000 host1 raftkv-agent[7]: 2026-01-01T00:00:01.000Z WARN  Upkeep slow
                2026-01-01T00:00:02+0000 host1 raftkv-agent[7]: 2026-01-01T00:00:02.000Z INFO  Agent started
                2026-01-01T00:00:03+0000 host1 systemd[1]: Main process exited
                2026-01-01T00:00:04+0000 host1 raftkv-agent[7]: 2026-01-01T00:00:04.000Z LIB   Server chatter
                2026-01-01T00:00:06+0000 host1 raftkv-agent[7]: {"time":"2026-01-01T00:00:06Z","level":"WARN","logger":"com.alipay.X"}
                """);

        assertThat(run("node", "logs", "node1").outLines()).hasSize(3);
        assertThat(run("node", "logs", "node1", "--level", "lib").outLines()).hasSize(5);
        assertThat(run("node", "logs", "node1", "--level", "Warning").out())
                .contains("slow", "exited")
                .hasLineCount(2);
        assertThat(run("node", "logs", "node1", "--level", "loud").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldShowLastLinesBeforeUntilTime() throws Exception {
        assertThat(run("node", "logs", "node3", "--since", "2h", "--until", "1h", "--lines", "1")
                        .out())
                .endsWith("token=[redacted]\n")
                .hasLineCount(1);
        assertThat(calls()).contains("--since=-7200s").contains("--until=-3600s");
        assertThat(run("node", "logs", "node3", "--until", "1h", "--follow").code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldMergeTheLogsOfSeveralNodesByTime() throws Exception {
        Files.writeString(home.resolve("log.host1"), """
                2026-01-01T00:00:02+0000 host1 raftkv-agent[7]: 2026-01-01T00:00:01.500Z INFO  leader lost
                2026-01-01T00:00:02+0000 host1 raftkv-agent[7]: \tat 2026-13-45T99:99:99.1Z in a stack trace
                2026-01-01T00:00:03+0000 host1 raftkv-agent[7]: 2026-01-01T00:00:02.900Z INFO  leader found
                """);
        Files.writeString(home.resolve("log.host2"), """
                2026-01-01T01:00:01+0100 host2 raftkv-agent[7]: 2026-01-01T00:00:01.499Z INFO  stopping
                2026-01-01T01:00:02+0100 host2 systemd[1]: Stopped raftkv.service
                2026-01-01T01:00:03+0100 host2 raftkv-agent[7]: 2026-01-01T00:00:02.901Z INFO  leads
                """);

        CtlRun both = run("node", "logs", "node1", "node2");
        assertThat(both.code()).isEqualTo(ExitCode.OK);
        assertThat(both.outLines().stream().map(line -> line.substring(0, 5) + line.substring(line.lastIndexOf(' '))))
                .containsExactly(
                        "node2 stopping",
                        "node1 lost",
                        "node1 trace",
                        "node2 raftkv.service",
                        "node1 found",
                        "node2 leads");
        assertThat(run("node", "logs", "node1", "node2", "--lines", "1").out())
                .endsWith("leads\n")
                .hasLineCount(1);

        Files.writeString(home.resolve("refusal.host3"), "ssh: connect to host host3 port 22: Connection refused\n");
        CtlRun all = run("node", "logs", "--since", "1h");
        assertThat(all.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(all.outLines()).isEqualTo(both.outLines());
        assertThat(all.err()).contains("node3");
    }

    @Test
    void shouldListValidChoicesForUnknownNodeOrMissingSubcommand() {
        CtlRun run = run("node", "logs", "node9");

        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run.err()).contains("known nodes: node1, node2, node3");
        assertThat(run("node", "stop").code()).isEqualTo(ExitCode.USAGE);
        assertThat(run("node").err())
                .contains(
                        "'raftkvctl node' requires a subcommand: list, describe, logs, start, stop, restart, drain, undrain");
    }
}

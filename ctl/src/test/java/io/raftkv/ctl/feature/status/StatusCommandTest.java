package io.raftkv.ctl.feature.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatusCommandTest {
    @TempDir
    private Path home;

    @Test
    void shouldShowTheClusterOnOneScreen() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.records().caller("monitor", Role.READ);
            cluster.node(3).applied(995);

            CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("status");

            assertThat(run.code()).isEqualTo(ExitCode.OK);
            assertThat(run.outLines())
                    .containsExactly(
                            "CLUSTER endpoints (7f3a…)  HEALTHY  voters 3  tolerates 1 failure  term 42",
                            "NODE   ROLE      STATE  VERSION  APPLIED  LAG     WAL  DISK  UPTIME",
                            "node1  leader    up     1.0.0       1000    -  1.2GiB   41%      3d",
                            "node2  follower  up     1.0.0       1000    0  1.2GiB   41%      3d",
                            "node3  follower  up     1.0.0        995    5  1.2GiB   41%      3d");
            assertThat(run.err()).isEmpty();
            assertThat(cluster.node(1).requests()).noneMatch(request -> request.contains("/admin/history"));
        }
    }

    @Test
    void shouldNotReportAMemberAsUpIfItsUrlLeadsToAnotherMember() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.node(2).advertise(cluster.node(3).url());

            CtlRun run = CtlRun.with(home).endpoints(cluster.node(1).url()).run("status");

            assertThat(run.out()).contains("DEGRADED", "NODE_DOWN node2", "leads to node3");
        }
    }

    /**
     * The warning period is 14 days for tokens. For certificates, it is 60 days, but at most a quarter of the validity.
     */
    @Test
    void shouldWarnAboutExpiringCertificatesAndTokensAndStayHealthy() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.node(1)
                    .measure(
                            expiryMetrics(59, 15) + "\n" + expiryMetrics(30, 15).replace("node.pem", "etcd.client"));
            cluster.node(2).measure(expiryMetrics(61, 13));
            long now = Instant.now().getEpochSecond();
            cluster.node(3).measure("""
                    raftkv_token_expiry_timestamp_seconds 0.0
                    raftkv_tls_certificate_not_before_timestamp_seconds{file="daily.pem"} %d
                    raftkv_tls_certificate_not_after_timestamp_seconds{file="daily.pem"} %d
                    """.formatted(now - 16 * 3600, now + 8 * 3600));

            CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("status");

            assertThat(run.code()).isEqualTo(ExitCode.OK);
            assertThat(run.out())
                    .contains("HEALTHY", "WARN CERTIFICATE node1: the certificate expires in 58d", "tls renew")
                    .contains("node1: an etcd client's certificate expires in 29d", "restart the client")
                    .contains("WARN TOKEN_EXPIRY: a token that is in use expires in 12d")
                    .doesNotContain("CERTIFICATE node2", "CERTIFICATE node3");
        }
    }

    private static String expiryMetrics(int certificateDays, int tokenDays) {
        long now = System.currentTimeMillis() / 1000 - 60;
        return "raftkv_tls_certificate_not_after_timestamp_seconds{file=\"node.pem\"} "
                + (now + certificateDays * 86_400L) + "\nraftkv_token_expiry_timestamp_seconds "
                + (now + tokenDays * 86_400L);
    }

    @Test
    void shouldDiscoverMembersFromOneEndpoint() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            CtlRun run = CtlRun.with(home).endpoints(cluster.node(2).url()).run("status", "-o", "name");

            assertThat(run.outLines()).containsExactly("node1", "node2", "node3");
        }
    }

    @Test
    void shouldShowADeadNodeAsARow() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            String endpoints = cluster.endpoints();
            cluster.node(2).stop();

            CtlRun run = CtlRun.with(home).endpoints(endpoints).run("status");

            assertThat(run.code()).isEqualTo(ExitCode.OK);
            assertThat(run.out())
                    .contains("DEGRADED  voters 3  tolerates 0 failures")
                    .contains("node2  follower  down")
                    .contains("FAIL NODE_DOWN node2: ")
                    .as("agents without a history")
                    .doesNotContain("since");
        }
    }

    @Test
    void shouldNotAdviseStartingNodeWhoseTlsHandshakeTimesOut() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3);
                ServerSocket slow = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            cluster.node(3).advertise("https://127.0.0.1:" + slow.getLocalPort());

            CtlRun run = CtlRun.with(home).endpoints(cluster.node(1).url()).run("status", "--timeout", "1s");

            assertThat(run.out())
                    .contains("node3: did not respond within 1 s", "still reach the node")
                    .doesNotContain("node start");
        }
    }

    @Test
    void shouldDistinguishHungNodeFromDownNode() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1);
                ServerSocket hung = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            String endpoints = cluster.endpoints() + ",http://127.0.0.1:" + hung.getLocalPort();

            CtlRun run = CtlRun.with(home).endpoints(endpoints).run("status", "--timeout", "1s");

            assertThat(run.out()).contains("did not respond within 1 s").contains("restart the hung node");
            CtlRun json = CtlRun.with(home).endpoints(endpoints).run("status", "--timeout", "1s", "-o", "json");
            assertThat(json.out()).contains("did not respond within 1 s").doesNotContain("refusal");
        }
    }

    @Test
    void shouldSuggestReplaceForRemovedNode() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.node(3).degrade("removed: by an operator. To let it in again: stop it, empty its data directory");

            CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("status");

            assertThat(run.out())
                    .containsSubsequence("removed: by an operator", "raftkvctl replace node3")
                    .doesNotContain("empty its");
        }
    }

    @Test
    void shouldNotCountAFencedVoter() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.node(3).vote().refuse();
            cluster.node(3).degrade("superseded: for the test");
            CtlRun.Setup setup = CtlRun.with(home).endpoints(cluster.endpoints());

            assertThat(setup.run("status").out())
                    .contains("DEGRADED  voters 3  tolerates 0 failures")
                    .containsOnlyOnce("FAIL ");
            assertThat(setup.run("status", "-o", "json").out()).contains("NO_VOTE");
            assertThat(setup.run("health").out()).contains("3 of 3 nodes up  tolerates 0 failures");
            JsonNode nodes = Json.mapper()
                    .readTree(setup.run("status", "-o", "json").outBytes())
                    .path("nodes");
            assertThat(nodes.findValuesAsText("votes")).containsExactly("true", "true", "false");
        }
    }

    @Test
    void shouldAskForTheRealEpochBeforeAdvisingToDiscardSupersededVoters() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.leader("");
            for (int node = 1; node <= 2; node++) {
                cluster.node(node).vote().refuse();
                cluster.node(node).degrade("superseded: for the test");
            }
            cluster.node(3).stop();

            JsonNode findings = Json.mapper()
                    .readTree(CtlRun.with(home)
                            .endpoints(cluster.endpoints())
                            .run("status", "-o", "json")
                            .outBytes())
                    .path("findings");

            assertThat(findings.get(0).path("code").asText()).isEqualTo("EPOCH_CONFLICT");
            assertThat(findings.get(0).path("evidence").asText()).contains("loses", "unknown");
            assertThat(findings.get(0).path("remedy").asText()).contains("--keep-epoch 1", "raftkvctl replace node1");
            assertThat(findings.findValuesAsText("kind"))
                    .doesNotContain("rebuild", "restore", "recover_quorum", "start");
        }
    }

    @Test
    void shouldUseLeaderViewWhenAgentOmitsVotingStatus() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            for (int node = 1; node <= 3; node++) {
                cluster.node(node).vote().omitFromHealth();
            }
            CtlRun.Setup setup = CtlRun.with(home).endpoints(cluster.endpoints());

            assertThat(setup.run("status").out()).contains("tolerates 1 failure ");
            cluster.node(3).vote().refuse();
            cluster.node(3).degrade("superseded: for the test");
            cluster.node(3).vote().loseLeader();
            assertThat(setup.run("status").out()).contains("tolerates 0 failures");
        }
    }

    /** Both followers are 200 entries behind. They reduce the fault tolerance, but still count toward the quorum. */
    @Test
    void shouldExcludeLaggingVotersFromFaultTolerance() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.node(2).applied(800);
            cluster.node(3).applied(800);

            assertThat(CtlRun.with(home)
                            .endpoints(cluster.endpoints())
                            .run("status")
                            .out())
                    .contains("voters 3  tolerates 0 failures");
        }
    }

    @Test
    void shouldReportUnreachableCluster() throws Exception {
        String unusedUrl = "http://127.0.0.1:" + FreePortFinder.choose(1).get(0);

        CtlRun run = CtlRun.with(home).endpoints(unusedUrl).run("status");

        assertThat(run.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(run.out()).contains("UNREACHABLE").contains(unusedUrl + "  -     down");
    }

    @Test
    void shouldReportNodeInEarlierEpoch() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(3)) {
            cluster.node(1).epoch(2);
            cluster.node(2).epoch(2);

            CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("status");

            assertThat(run.out())
                    .contains("FAIL MIXED_CLUSTERS", "/2 (node1, node2)", "/1 (node3)", "raftkvctl replace node3")
                    .contains("tolerates 0 failures")
                    .doesNotContain("NO_VOTE", "LAG:");
        }
    }

    @Test
    void shouldPrintVersionedJsonDocument() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("status", "-o", "json");

            JsonNode document = Json.mapper().readTree(run.outBytes());
            assertThat(document.path("apiVersion").asText()).isEqualTo("raftkvctl/v1");
            assertThat(document.path("kind").asText()).isEqualTo("ClusterStatus");
            assertThat(document.path("verdict").asText()).isEqualTo("HEALTHY");
            assertThat(document.path("nodes").get(0).path("applied_index").asLong())
                    .isEqualTo(1000);
        }
    }

    @Test
    void shouldGiveTheSameDocumentAsYaml() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("status", "-o", "yaml");

            assertThat(run.outLines().subList(0, 8))
                    .isEqualTo(List.of(
                            "apiVersion: raftkvctl/v1",
                            "kind: ClusterStatus",
                            "name: endpoints",
                            "cluster_id: 7f3a0000-0000-4000-8000-000000000001",
                            "epoch: 1",
                            "verdict: HEALTHY",
                            "leader: node1",
                            "term: 42"));
        }
    }

    @Test
    void shouldUseColorsOnlyOnTerminal() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            CtlRun.Setup setup = CtlRun.with(home).endpoints(cluster.endpoints());

            assertThat(setup.run("status").out()).doesNotContain("\033[");
            assertThat(setup.terminal().run("status").out()).contains("\033[");
            assertThat(setup.run("status", "--no-color").out()).doesNotContain("\033[");
            assertThat(setup.environment("NO_COLOR", "1").run("status").out()).doesNotContain("\033[");
        }
    }
}

package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MembershipCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private String endpoints;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        endpoints = cluster.endpoints();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun.Setup setup() {
        return CtlRun.with(home).endpoints(endpoints);
    }

    private boolean removalWasRequested() {
        return java.util.stream.IntStream.rangeClosed(1, 3)
                .anyMatch(number -> cluster.node(number).requests().contains("POST /cluster/remove"));
    }

    @Test
    void shouldNotRemoveWithoutConfirmation() {
        CtlRun run = setup().run("remove", "node3");

        assertThat(run.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(run.err()).contains("Remove node3 from endpoints").contains("--yes");
        assertThat(removalWasRequested()).isFalse();
    }

    @Test
    void shouldShowQuorumChangeInDryRun() {
        CtlRun run = setup().run("remove", "node3", "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .startsWith("PLAN  Remove node3 from endpoints\n")
                .contains(
                        "voters 3 → 2, quorum 2 → 2, tolerated failures 1 → 0 (2 voters tolerate no failure: quorum requires both");
        assertThat(run.err()).isEqualTo("DRY RUN: nothing changed\n");
        assertThat(removalWasRequested()).isFalse();
    }

    @Test
    void shouldRemoveNodeWhenConfirmed() {
        CtlRun run = setup().run("remove", "node3", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("node3 removed  voters 2  tolerates 0\n");
        assertThat(run.err()).containsPattern("load balancer .*: remove node3\n");
    }

    @Test
    void shouldRejectInvalidOptionCombinations() {
        for (String[] wrong : List.of(
                new String[] {"join", "node4", "node4", "--ssh", "eva@node4"},
                new String[] {"join", "node4", "node4", "--install", "--no-wait"},
                new String[] {"join", "node4", "node4", "--require-empty"},
                new String[] {"join", "node4", "node4", "--install", "--ssh", "-oProxyCommand=x"},
                new String[] {"remove", "node3", "--delete-data"},
                new String[] {"remove", "node3", "--wipe", "--accept-data-loss", "x"},
                new String[] {"replace", "node3", "node4"},
                new String[] {"replace", "node3", "node3", "host"},
                new String[] {"replace", "node3", "--wipe"})) {
            CtlRun run = setup().run(wrong);

            assertThat(run.code()).as(String.join(" ", wrong)).isEqualTo(ExitCode.USAGE);
            assertThat(run.err()).doesNotContain("bug");
        }
        assertThat(cluster.node(1).requests()).noneMatch(request -> request.startsWith("POST"));
    }

    /** Only the context's inventory records how to reach a node's host. */
    @Test
    void shouldRequireInventoryForHostChanges() {
        assertThat(setup().run("replace", "node3", "--yes").err()).contains("no node 'node3' in the inventory");
        assertThat(setup().run("remove", "node3", "--wipe", "--yes").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(setup().run("join", "node4", "node4", "--install", "--yes").err())
                .contains("has no running member to copy the configuration from");
        assertThat(removalWasRequested()).isFalse();
    }

    @Test
    void shouldRefuseToLoseTheQuorum() {
        cluster.node(2).stop();

        CtlRun run = setup().run("remove", "node3", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("2 of the 2 remaining voters must be reachable from the leader, and only 1 is");
        assertThat(removalWasRequested()).isFalse();
    }

    /** A fenced 1.0.0 agent still responds and does not report that it is fenced, so the leader's view counts. */
    @Test
    void shouldCountOnlyVotersReachableFromLeader() {
        cluster.node(2).vote().omitFromHealth();
        cluster.node(2).vote().loseLeader();

        CtlRun run = setup().run("remove", "node3", "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("only 1 is", "bring back node2, or remove it first");
        assertThat(setup().run("remove", "node2", "--dry-run").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldPromptOnTerminalAndAbortOnNo() {
        CtlRun no = setup().terminal().input("n\n").run("remove", "node3", "--no-color");
        CtlRun yes = setup().terminal().input("y\n").run("remove", "node3", "--no-color");

        assertThat(no.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(no.err())
                .contains("PLAN  Remove node3")
                .contains("Continue? [y/N]")
                .contains("nothing was changed");
        assertThat(yes.code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldRequireNameOfProtectedContext() {
        CtlRun.with(home).run("context", "add", "prod", "--protect", "--endpoints", endpoints);
        CtlRun.Setup bare = CtlRun.with(home);

        assertThat(bare.run("remove", "node3", "--yes").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(bare.run("kv", "put", "k", "v").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(bare.run("remove", "node3", "--confirm", "prd").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(removalWasRequested()).isFalse();
        assertThat(CtlRun.with(home)
                        .terminal()
                        .input("prod\n")
                        .run("remove", "node3")
                        .code())
                .isEqualTo(ExitCode.OK);
        assertThat(bare.run("kv", "put", "k", "v", "--confirm", "prod").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldRejectAgentsWhoseClusterIdDiffersFromContext() {
        CtlRun.with(home).run("context", "add", "prod", "--cluster-id", "another-cluster", "--endpoints", endpoints);

        CtlRun run = CtlRun.with(home).run("kv", "put", "k", "v");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("the context expects another-cluster");
    }

    @Test
    void shouldExitFourForUnknownNode() {
        assertThat(setup().run("remove", "node9", "--yes").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(setup().run("leader", "transfer", "--to", "node9").code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldTransferLeadership() {
        CtlRun run = setup().run("leader", "transfer", "--to", "node2");

        assertThat(run.out()).isEqualTo("node2 is the leader  term 43  7ms\n");
        assertThat(setup().run("leader", "show", "-o", "name").out()).isEqualTo("node2\n");
    }

    @Test
    void shouldExitSevenWithoutLeader() {
        cluster.leader("");

        assertThat(setup().run("leader", "show").code()).isEqualTo(ExitCode.NO_LEADER);
    }

    @Test
    void shouldSnapshotOnFollowerAndExplainChoice() {
        cluster.node(2).applied(700);

        CtlRun run = setup().run("snapshot", "create");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).isEqualTo("Source node3 (follower, lag 0)\n");
        assertThat(run.out()).startsWith("node3:/var/lib/raftkv/snapshots/snapshot-1000  index 1000  term 42");
    }

    @Test
    void shouldSnapshotMostUpToDateNodeWithoutLeader() {
        cluster.leader("");
        cluster.node(2).applied(1_100);

        CtlRun run = setup().run("snapshot", "create");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).startsWith("Source node2 (up to index 1100");
    }

    @Test
    void shouldPrintErrorsAsJsonWithJsonOutput() throws Exception {
        CtlRun run = setup().run("remove", "node9", "--yes", "-o", "json");

        JsonNode error = Json.mapper().readTree(run.err());
        assertThat(error.path("kind").asText()).isEqualTo("Error");
        assertThat(error.path("code").asText()).isEqualTo("NOT_FOUND");
        assertThat(error.path("exit_code").asInt()).isEqualTo(4);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void shouldSendTheTokenFromItsFileAndNeverPrintIt() throws Exception {
        Path file = home.resolve("token");
        java.nio.file.Files.writeString(file, "secret-token\n");

        CtlRun run = setup().run("cluster", "nodes", "-v", "--token-file", file.toString());

        assertThat(cluster.node(1).lastAuthorization()).isEqualTo("Bearer secret-token");
        assertThat(run.out() + run.err()).doesNotContain("secret-token");
    }

    @Test
    void shouldSuggestCorrectionForMistypedCommand() {
        CtlRun run = setup().run("statu");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("did you mean").contains("status");
        assertThat(setup().run("kv", "pt", "key", "value").err())
                .contains("'raftkvctl kv' has no command 'pt'", "did you mean 'put'?");
    }
}

package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a real cluster with three voters in the zones a, b and c, and a spare in zone a. */
final class SparesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    private Path home;

    private KillableCtl ctl;

    @BeforeEach
    void start() throws Exception {
        ctl = new KillableCtl(home, new Random(1));
        run("playground start --nodes 4 --dir " + home.resolve("nodes"));
        run("context use playground");
        run("remove node4 --yes");
        run("cluster placement --zone node1=a,node2=b,node3=c");
        assertThat(run("replace node4 --dry-run")).as("as a fourth voter").contains("ZONES:");
        run("cluster placement --spare node4");
        run("replace node4 --yes");
        assertThat(run("cluster placement --zone node4=a"))
                .contains("node4  spare  a", "survives the loss of any one zone");
    }

    @AfterEach
    void stop() throws Exception {
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldSwapAFailedVoterAndKeepTheRolesThroughARestore() throws Exception {
        assertThat(ctl.ctl("cluster", "placement", "--spare", "node1").code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run("promote node4 --dry-run"))
                .contains("ZONES:", "afterward, it does not survive the loss of zone a");
        run("playground kill node1");
        awaitOutput("status", "begins in");

        run("cluster placement --swap-after 2s");
        awaitOutput("status", "node4 took over this node's vote");
        assertThat(run("health")).contains("HEALTHY", "tolerates 1 failure", "try: raftkvctl doctor");
        assertThat(ctl.ctl("doctor").out())
                .as("the node's own finding has the only remedy")
                .containsOnlyOnce("try: ")
                .contains("raftkvctl node start node1");
        awaitOutput("timeline", "promoted the spare node4 in place of node1");
        run("node start node1");
        run("cluster placement --swap-after 5m");
        run("wait --for=caught-up");
        assertThat(run("backup create " + home + "/backup.tar.gz --dry-run")).contains("node1");
        run("backup create " + home + "/backup.tar.gz");

        // node1 bootstraps the restored cluster, so its role goes to the other node in its zone.
        run("restore run " + home + "/backup.tar.gz --yes");

        assertThat(spares()).containsExactly("node4");
        assertThat(run("status")).contains("voters 3", "survives the loss of any one zone");
    }

    @Test
    @Tag("release-processes")
    void shouldSwapOnRequestAndThenRestoreTheSpread() throws Exception {
        run("leader transfer --to node2");
        for (String wrong : List.of("--spare=node5=c", "--spare=", "--spare=host:7000", "--zone=node1=A")) {
            assertThat(ctl.ctl("cluster", "placement", wrong).code()).as(wrong).isEqualTo(ExitCode.USAGE);
        }
        assertThat(run("cluster placement --spare node5")).contains("spares that have not joined: node5");
        assertThat(run("node stop node2 --dry-run")).contains("for 5m, a spare takes over its vote");
        assertThat(run("promote node4 --instead-of node2 --dry-run"))
                .contains("transfer leadership", "afterward, it does not survive the loss of zone a");

        // The leader refuses until it has exchanged a hello with the spare, which has just joined.
        awaitOutput("promote node4 --instead-of node2 --yes", "node4 Voter up");

        assertThat(spares()).containsExactly("node2");
        awaitOutput("health", "raftkvctl promote node2 --instead-of");
        assertThat(run("health")).contains("HEALTHY", "VOTERS_NOT_SPREAD");
        run("cluster placement --swap-after 2s");
        awaitOutput("timeline", "to spread the voters over the zones");
        assertThat(run("status"))
                .contains("voters 3", "survives the loss of any one zone")
                .doesNotContain("WARN");
    }

    @Test
    @Tag("release-processes")
    void shouldReturnLeadershipAfterADrainButNotAfterAManualTransfer() throws Exception {
        run("cluster placement --leader-zone b --swap-after 2s");
        awaitOutput("leader show", "node2");

        run("node drain node2 --yes");
        run("node undrain node2 --yes");
        awaitOutput("leader show", "node2");

        run("leader transfer --to node3");
        run("playground kill node1");
        awaitOutput("status", "node4 took over this node's vote");
        assertThat(status().path("leader").asText()).isEqualTo("node3");
        awaitOutput("status", "is overridden by 'leader transfer'");
        awaitOutput("timeline", "transferred leadership to node2 in the preferred zone b");
    }

    @Test
    @Tag("release-processes")
    void shouldMakeTheSurvivingSpareAVoterInAQuorumRecovery() throws Exception {
        run("kv put key value");
        run("wait --for=caught-up");
        for (String node : List.of("node2", "node3")) {
            run("playground kill " + node);
            new LocalDisk().deleteTree(home.resolve("nodes/" + node + "/data"));
        }
        awaitOutput("status", "no leader");
        String result = run("recover quorum --lost node2,node3 --yes --accept-data-loss="
                + status().path("cluster_id").asText());

        assertThat(result).contains("voters node1, node4", "2 voters tolerate 0 failures");
        assertThat(run("status")).contains("EVEN_VOTERS");
        assertThat(run("kv get key")).contains("value");
        assertThat(run("cluster placement")).contains("node1  voter  a", "node4  voter  a");
    }

    private String run(String command) {
        return ctl.succeed(command.split(" ")).out();
    }

    private void awaitOutput(String command, String text) throws Exception {
        Await.that(
                "'" + command + "' prints '" + text + "'",
                TIMEOUT,
                () -> ctl.ctl(command.split(" ")).out().replaceAll("\\s+", " ").contains(text));
    }

    private JsonNode status() throws IOException {
        return Json.mapper().readTree(ctl.ctl("status", "-o", "json").out());
    }

    private List<String> spares() throws IOException {
        return status().path("placement")
                .path("spares")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }
}

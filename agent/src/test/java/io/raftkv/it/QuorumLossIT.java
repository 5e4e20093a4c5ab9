package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Two of three voters are lost permanently. The survivor is recovered as a cluster of one, the old members are fenced,
 * and they rejoin after their data has been wiped.
 */
@Tag("weekly-processes")
class QuorumLossIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldRecoverFromOneMemberAfterQuorumLoss() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        Writer writer = Writer.start(cluster, 4);
        writer.awaitMore(150);
        assertThat(nodes.get(1).post("/admin/snapshot", "").status()).isEqualTo(200);
        writer.awaitMore(150);
        writer.close();
        TestNode survivor = withLongestLog(nodes);
        List<TestNode> lost = new ArrayList<>(nodes);
        lost.remove(survivor);
        lost.forEach(TestNode::kill9);
        Await.that(
                "writes are refused without a majority",
                SOON,
                () -> survivor.put("lost", "x").status() >= 500);

        assertThat(survivor.offline("inspect").exitCode()).isEqualTo(AgentExitCode.IN_USE.value());
        survivor.kill9();
        JsonNode before = json(survivor.offline("inspect", "-o", "json"));
        String clusterId = before.path("cluster_id").asText();
        assertThat(before.path("members").findValuesAsText("name"))
                .containsExactlyInAnyOrder("node1", "node2", "node3");
        TestNode.Offline unconfirmed = survivor.offline("recover");
        assertThat(unconfirmed.exitCode()).isEqualTo(AgentExitCode.CONFIRMATION_NEEDED.value());
        assertThat(unconfirmed.text()).contains("--accept-data-loss=" + clusterId);
        String hash =
                json(survivor.offline("hash", "-o", "json")).path("state_hash").asText();

        TestNode.Offline recovered = survivor.offline("recover", "--accept-data-loss=" + clusterId);

        assertThat(recovered.exitCode()).as(recovered.text()).isZero();
        assertThat(recovered.text())
                .contains(lost.get(0).id())
                .contains(lost.get(1).id());
        assertThat(json(survivor.offline("hash", "-o", "json"))
                        .path("state_hash")
                        .asText())
                .isEqualTo(hash);
        survivor.start();
        cluster.awaitReady(survivor);
        cluster.awaitVoters(1);
        writer.verify(survivor);
        TestResponse later = survivor.put("later", "1");
        assertThat(later.status()).isEqualTo(201);
        // A recovery starts a new epoch, which raises revisions by 2^32.
        assertThat(later.revision()).isGreaterThan(1L << 32);
        assertThat(survivor.json("/version").path("cluster_id").asText()).isEqualTo(clusterId);

        startAndRequireFenced(lost.get(0));
        for (TestNode wiped : lost) {
            if (wiped.isAlive()) {
                wiped.kill9();
            }
            cluster.shell("cp -a " + wiped.data() + " " + wiped.data() + ".old");
            wiped.set("raft.bootstrap", null).set("raft.join_addr", survivor.url("/cluster/join"));
            wiped.wipe().start();
        }
        cluster.awaitVoters(3);
        for (TestNode node : nodes) {
            cluster.awaitReady(node);
            writer.verify(node);
        }
        requireNotCountedWhileFenced(lost.get(0));
        stopAndRequireEqualStates(nodes);
    }

    /**
     * Restarts a voter on its data from before the recovery. It responds but is fenced and does not vote, so the leader
     * must report that no further failure is tolerated.
     */
    private void requireNotCountedWhileFenced(TestNode voter) throws IOException {
        assertThat(voter.json("/health").path("votes").asBoolean()).isTrue();
        voter.terminate();
        cluster.shell(
                "mv " + voter.data() + " " + voter.data() + ".new && mv " + voter.data() + ".old " + voter.data());
        TestNode leader = cluster.awaitLeader();
        Await.that("the leader notices the stopped voter", SOON, () -> toleratedFailures(leader) == 0);

        startAndRequireFenced(voter);

        assertThat(voter.json("/health").path("votes").asText()).isEqualTo("false");
        assertThat(leader.json("/health").path("votes").asBoolean()).isTrue();
        assertThat(leader.json("/cluster/nodes").path("nodes").findValuesAsText("suffrage"))
                .containsExactly("Voter", "Voter", "Voter");
        assertThat(toleratedFailures(leader)).isZero();
        voter.terminate();
        cluster.shell("rm -rf " + voter.data() + " && mv " + voter.data() + ".new " + voter.data());
        voter.start();
        cluster.awaitReady(voter);
        Await.that("a failure is tolerated again", SOON, () -> toleratedFailures(leader) == 1);
    }

    private static int toleratedFailures(TestNode leader) throws IOException {
        return leader.json("/stats").path("raft").path("tolerates").asInt();
    }

    private static void startAndRequireFenced(TestNode old) throws IOException {
        old.start();
        Await.that(
                old.id() + " says that it was superseded",
                SOON,
                () -> old.put("c", "3").code().equals("SUPERSEDED"));
        assertThat(old.get("/keys/later").code()).isEqualTo("SUPERSEDED");
    }

    private static void stopAndRequireEqualStates(List<TestNode> nodes) {
        nodes.forEach(TestNode::terminate);
        TestNode.Offline same = nodes.get(0).offline("diff", nodes.get(1).data().toString());
        assertThat(same.exitCode()).as(same.text()).isZero();
        for (TestNode node : nodes) {
            TestNode.Offline whole = node.offline("check");
            assertThat(whole.exitCode()).as(whole.text()).isZero();
        }
    }

    /** Returns the member with the longest log, which the runbook chooses as the survivor. */
    private static TestNode withLongestLog(List<TestNode> nodes) throws IOException {
        TestNode furthest = nodes.get(0);
        long most = -1;
        for (TestNode node : nodes) {
            long last = node.json("/admin/wal").path("last_index").asLong();
            if (last > most) {
                most = last;
                furthest = node;
            }
        }
        return furthest;
    }

    private static JsonNode json(TestNode.Offline ended) throws IOException {
        assertThat(ended.exitCode()).as(ended.text()).isZero();
        return Json.mapper().readTree(ended.out());
    }
}

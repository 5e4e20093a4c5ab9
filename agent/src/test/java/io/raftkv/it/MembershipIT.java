package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests joins, removals, promotions and leadership transfers, some of them under write load. */
class MembershipIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    @Tag("weekly-processes")
    void shouldGrowAndShrinkWithoutLosingAWriteAndKeepRemovedNodesOut() throws IOException {
        List<TestNode> initialVoters = cluster.voters(3);
        TestNode contact = initialVoters.get(0);
        try (Writer writer = Writer.start(cluster, 2)) {
            TestNode fourth = cluster.joining("node4", contact).start();
            TestNode fifth = cluster.joining("node5", contact).start();
            cluster.awaitVoters(5);
            writer.awaitMore(50);

            fourth.kill9();
            TestResponse dead = contact.post("/cluster/remove", "{\"node_id\":\"node4\"}");
            assertThat(dead.status()).as(dead.toString()).isEqualTo(200);
            assertThat(dead.json().path("voters").asInt()).isEqualTo(4);
            assertThat(dead.json().path("warning").asText()).contains("4 voters tolerate 1");
            cluster.awaitVoters(4);

            // The snapshot lets node5 recover its state after a restart.
            assertThat(fifth.post("/admin/snapshot", "").status()).isEqualTo(200);
            TestResponse live = contact.post("/cluster/remove", "{\"node_id\":\"node5\"}");
            assertThat(live.status()).as(live.toString()).isEqualTo(200);
            writer.awaitMore(50);
            Await.that("node5 reports that it was removed", SOON, () -> reportsRemoved(fifth));
            assertThat(fifth.put("x", "y").status()).isEqualTo(503);

            fifth.terminate();
            int restart = fifth.logText().length();
            fifth.start();
            fourth.start();
            Await.that("node4 reports that it was removed", SOON, () -> reportsRemoved(fourth));
            Await.that("node5 still reports that it was removed", SOON, () -> reportsRemoved(fifth));
            Await.that(
                    "node5 logs that it is fenced",
                    SOON,
                    () -> fifth.logText().substring(restart).contains("node fenced reason=REMOVED"));
            assertThat(fifth.logText().substring(restart)).doesNotContain("node is serving");
            assertThat(idsAt(contact)).containsExactly("node1", "node2", "node3");

            fifth.kill9();
            fifth.wipe().launch();
            assertThat(fifth.awaitExit()).isNotZero();
            assertThat(fifth.logTail()).contains("node5 was removed");

            TestResponse rejoined =
                    contact.post("/cluster/join", "{\"node_id\":\"node5\",\"addr\":\"" + fifth.raftAddress() + "\"}");
            assertThat(rejoined.status()).as(rejoined.toString()).isEqualTo(200);
            fifth.start();
            fourth.kill9();
            cluster.awaitVoters(4);
            writer.close();
            cluster.awaitReady(fifth);
            writer.verify(fifth);
        }
    }

    /** No client writes while the voter is paused, so the leader can detect the failure only through heartbeats. */
    @Test
    void shouldRejectRemovalThatRisksQuorumUntilUnreachableVoterReturns() throws IOException {
        cluster.voters(3);
        TestNode leader = cluster.awaitLeader();
        TestNode paused = cluster.awaitFollower().pause();
        Await.that(
                "the leader reports the paused voter as down",
                SOON,
                () -> statusAt(leader, paused.id()).equals("down"));
        TestNode other = cluster.nodes().stream()
                .filter(node -> node != leader && node != paused)
                .findFirst()
                .orElseThrow();

        TestResponse refused = leader.post("/cluster/remove", "{\"node_id\":\"" + other.id() + "\"}");

        assertThat(refused.status()).isEqualTo(409);
        assertThat(refused.code()).isEqualTo("QUORUM_AT_RISK");
        assertThat(refused.text())
                .contains("2 of the 2 remaining voters must respond to the leader, and only 1 does")
                .contains(paused.id());
        assertThat(idsAt(leader)).hasSize(3);

        paused.resume();

        Await.that(
                "the leader reports the resumed voter as up",
                SOON,
                () -> statusAt(leader, paused.id()).equals("up"));
        assertThat(leader.put("still", "works").status()).isEqualTo(201);
    }

    @Test
    @Tag("weekly-processes")
    void shouldLetALeaderRemoveItself() throws IOException {
        cluster.voters(3);
        TestNode leader = cluster.awaitLeader();

        TestResponse removed = leader.post("/cluster/remove", "{\"node_id\":\"" + leader.id() + "\"}");

        assertThat(removed.status()).as(removed.toString()).isEqualTo(200);
        Await.that(leader.id() + " reports that it was removed", SOON, () -> reportsRemoved(leader));
        leader.kill9();
        cluster.awaitVoters(2);
        assertThat(cluster.awaitLeader().put("a", "b").status()).isEqualTo(201);
    }

    @Test
    @Tag("weekly-processes")
    void shouldPromoteOnRequestAndTransferLeadership() throws IOException {
        List<TestNode> nodes = cluster.voters(2);
        TestNode leader = cluster.awaitLeader();
        TestNode third = cluster.joining("node3", leader);
        String join = "{\"node_id\":\"node3\",\"addr\":\"" + third.raftAddress() + "\",\"http\":\"" + third.url("")
                + "\",\"nonvoter\":true}";
        assertThat(leader.post("/cluster/join", join).json().path("suffrage").asText())
                .isEqualTo("Nonvoter");
        assertThat(leader.post("/cluster/join", join)
                        .json()
                        .path("already_member")
                        .asBoolean())
                .isTrue();
        third.start();
        cluster.awaitReady(third);

        TestResponse promoted = Await.until("node3 may be promoted", SOON, () -> {
            TestResponse response = nodes.get(1).post("/cluster/promote", "{\"node_id\":\"node3\"}");
            return response.status() == 200 ? response : null;
        });
        assertThat(promoted.json().path("suffrage").asText()).isEqualTo("Voter");
        cluster.awaitVoters(3);

        TestResponse transferred = Await.until("leadership goes to node3", SOON, () -> {
            TestResponse response = nodes.get(0).post("/cluster/transfer", "{\"node_id\":\"node3\"}");
            return response.status() == 200 ? response : null;
        });
        assertThat(transferred.json().path("leader").asText()).isEqualTo("node3");
        assertThat(third.json("/cluster/leader").path("state").asText()).isEqualTo("Leader");
        assertThat(third.json("/cluster/leader").path("term").asLong())
                .isEqualTo(transferred.json().path("term").asLong());
        assertThat(nodes.get(0).put("after", "transfer").status()).isEqualTo(201);
    }

    /** Every node has a client that never retries. Writes in flight during a transfer may have an unknown outcome. */
    @Test
    @Tag("weekly-processes")
    void shouldRejectNoWritesDuringLeadershipTransfer() throws Exception {
        List<TestNode> nodes = cluster.voters(3);
        AtomicBoolean done = new AtomicBoolean();
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        List<Thread> clients = new ArrayList<>();
        for (TestNode node : nodes) {
            Thread client = new Thread(() -> {
                for (int i = 0; !done.get(); i++) {
                    try {
                        TestResponse response = node.put(node.id() + "/" + i % 100, "value");
                        if (response.status() != 201 && !response.code().equals("OUTCOME_UNKNOWN")) {
                            failures.add(response.toString());
                        }
                    } catch (IOException e) {
                        failures.add(e.toString());
                    }
                }
            });
            clients.add(client);
            client.start();
        }
        for (int i = 0; i < 5; i++) {
            TestNode leader = cluster.awaitLeader();
            Await.that(
                    "leadership is transferred",
                    SOON,
                    () -> leader.post("/cluster/transfer", "{}").status() == 200);
        }
        done.set(true);
        for (Thread client : clients) {
            client.join();
        }
        assertThat(failures).isEmpty();
    }

    /** A node that starts as a nonvoter does not campaign, but it must be able to once it has been promoted. */
    @Test
    @Tag("weekly-processes")
    void shouldElectMemberThatWasPromotedAfterRestart() throws IOException {
        TestNode leader = cluster.voters(1).get(0);
        List<TestNode> joiners = List.of(cluster.joining("node2", leader), cluster.joining("node3", leader));
        for (TestNode joiner : joiners) {
            String join = "{\"node_id\":\"" + joiner.id() + "\",\"addr\":\"" + joiner.raftAddress() + "\",\"http\":\""
                    + joiner.url("") + "\",\"nonvoter\":true}";
            assertThat(leader.post("/cluster/join", join).status()).isEqualTo(200);
            cluster.awaitReady(joiner.start());
            cluster.awaitReady(joiner.kill9().start());
        }
        for (TestNode joiner : joiners) {
            Await.that(
                    joiner.id() + " may be promoted",
                    SOON,
                    () -> leader.post("/cluster/promote", "{\"node_id\":\"" + joiner.id() + "\"}")
                                    .status()
                            == 200);
        }
        cluster.awaitVoters(3);

        leader.kill9();

        assertThat(cluster.awaitLeader().put("after", "the founder").status()).isEqualTo(201);
    }

    private static boolean reportsRemoved(TestNode node) throws IOException {
        JsonNode health = node.json("/health");
        return health.path("status").asText().equals("degraded")
                && health.path("reasons").toString().contains("removed");
    }

    private static List<String> idsAt(TestNode node) throws IOException {
        return node.json("/cluster/nodes").path("nodes").findValuesAsText("id");
    }

    private static String statusAt(TestNode node, String id) throws IOException {
        for (JsonNode member : node.json("/cluster/nodes").path("nodes")) {
            if (member.path("id").asText().equals(id)) {
                return member.path("status").asText();
            }
        }
        return "absent";
    }
}

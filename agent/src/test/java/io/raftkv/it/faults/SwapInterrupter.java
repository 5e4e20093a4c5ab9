package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** Isolates a voter until a spare has its vote, and kills the leader at another step of each swap. */
record SwapInterrupter(TestCluster cluster, NodeNetwork network, Random random) {
    private static final String SPARE = "node4";

    /** The leader logs each of these lines as a step begins or ends. */
    private static final List<String> STEPS = List.of(
            "voter swap started",
            "voter swap is taking out",
            "voter swap has exchanged the roles",
            "member added from its record",
            "promoting member");

    /** Replaces the fourth voter with a spare. */
    void addSpare() throws IOException {
        TestNode spare = cluster.node(SPARE);
        spare.kill9().wipe();
        send("POST", "/cluster/remove", "{\"node_id\": \"%s\"}".formatted(SPARE));
        send("PUT", "/admin/records?name=" + PlacementRecords.SPARE + SPARE, "{}");
        send("PUT", "/admin/records?name=" + PlacementRecords.SWAP_AFTER, "{\"ms\": 3000}");
        send(
                "POST",
                "/cluster/join",
                "{\"node_id\": \"%s\", \"addr\": \"%s\", \"http\": \"%s\", \"nonvoter\": true}"
                        .formatted(SPARE, spare.raftAddress(), spare.url("")));
        cluster.awaitReady(spare.start());
    }

    private void send(String method, String path, String json) {
        Await.that(
                path,
                TestCluster.LEADER_WITHIN,
                () -> Http.send(
                                        method,
                                        cluster.node("node1").url(path),
                                        json.getBytes(StandardCharsets.UTF_8),
                                        "Content-Type",
                                        "application/json")
                                .status()
                        < 300);
    }

    /** Interrupts one swap for each step. */
    String run() throws IOException {
        Operator operator = new Operator(cluster, random);
        for (String step : STEPS) {
            TestNode leader = cluster.awaitLeader();
            List<String> others = new ArrayList<>(members(leader, "Voter"));
            others.remove(leader.id());
            String silent = others.get(random.nextInt(others.size()));
            try (InputStream log = Files.newInputStream(leader.log())) {
                log.readAllBytes();
                network.ids().stream().filter(id -> !id.equals(silent)).forEach(id -> network.cutBothWays(id, silent));
                network.apply();
                awaitLine(log, step, leader);
            }
            leader.kill9().launch();
            leader.await("has swapped " + silent, TestCluster.LEADER_WITHIN, () -> {
                JsonNode swap = leader.json("/cluster/nodes").path("placement").path("swap");
                return swap.path("voter").asText().equals(silent) && swap.has("finished_ms");
            });
            network.heal();
            operator.awaitAnswers(cluster.nodes(), Operator.STARTED_AND_ANSWERS_WITHIN);
            assertThat(members(leader, "Voter")).hasSize(3);
            assertThat(members(leader, "Nonvoter")).containsExactly(silent);
        }
        return STEPS.size() + " interrupted swaps";
    }

    /** Polls closely, because a step takes only milliseconds. */
    private static void awaitLine(InputStream log, String line, TestNode leader) throws IOException {
        long deadline = System.nanoTime() + TestCluster.LEADER_WITHIN.toNanos();
        StringBuilder text = new StringBuilder();
        while (text.indexOf(line) < 0) {
            assertThat(System.nanoTime() - deadline)
                    .as("the time until %s logs '%s'", leader.id(), line)
                    .isNegative();
            text.append(new String(log.readAllBytes(), StandardCharsets.UTF_8));
            LockSupport.parkNanos(200_000);
        }
    }

    private static List<String> members(TestNode node, String suffrage) throws IOException {
        return node.json("/cluster/nodes")
                .path("nodes")
                .valueStream()
                .filter(member -> member.path("suffrage").asText().equals(suffrage))
                .map(member -> member.path("id").asText())
                .toList();
    }
}

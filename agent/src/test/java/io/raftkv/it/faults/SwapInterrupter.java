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
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** Isolates a voter until a spare has its vote, and lets it return to restore the spread. Kills the leader during each swap. */
record SwapInterrupter(TestCluster cluster, NodeNetwork network, Random random) {
    private static final String SPARE = "node4";

    /** The leader logs each of these lines as a step begins or ends. */
    private static final List<String> STEPS = List.of(
            "voter swap started",
            "voter swap is taking out",
            "voter swap has exchanged the roles",
            "member added from its record",
            "promoting member");

    private static final List<String> STEPS_OF_RETURN = List.of(
            "voter swap started",
            "voter swap is promoting the spare",
            "voter swap is taking out",
            "voter swap has exchanged the roles",
            "member added from its record");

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

    /** Interrupts one swap in each direction at each step. */
    String run() throws IOException {
        for (int step = 0; step < STEPS.size(); step++) {
            TestNode leader = cluster.awaitLeader();
            List<String> others = new ArrayList<>(members(leader, "Voter"));
            others.remove(leader.id());
            Collections.shuffle(others, random);
            String silent = others.get(0);
            // Only this voter is in zone b, so its return restores the spread.
            send("DELETE", "/admin/records?name=" + PlacementRecords.FAILURES, "");
            setZone(members(leader, "Nonvoter").get(0), null);
            setZone(leader.id(), "a");
            setZone(silent, "b");
            setZone(others.get(1), "c");
            setZone(members(leader, "Nonvoter").get(0), "c");

            interrupt(leader, STEPS.get(step), silent, "Nonvoter", () -> {
                network.ids().stream().filter(id -> !id.equals(silent)).forEach(id -> network.cutBothWays(id, silent));
                network.apply();
            });
            assertThat(members(leader, "Nonvoter")).containsExactly(silent);
            // A restarted node can list the members before it has heard from the new leader.
            TestNode successor = Await.until(
                    leader.id() + " knows its successor",
                    TestCluster.LEADER_WITHIN,
                    () -> cluster.node(
                            leader.json("/cluster/leader").path("leader").asText()));
            interrupt(successor, STEPS_OF_RETURN.get(step), silent, "Voter", network::heal);
            new Operator(cluster, random).awaitServing(cluster.nodes(), Operator.STARTED_AND_ANSWERS_WITHIN);
            awaitSettledPlacement();
        }
        return 2 * STEPS.size() + " interrupted swaps";
    }

    /**
     * Causes a swap that gives the member the suffrage, kills the leader at a step, and waits for the swap's result. The
     * swap record says nothing about that result: if the killed leader is slow to restart, a further swap replaces the
     * record, and that swap deletes it if the node returns in time.
     */
    private void interrupt(TestNode leader, String step, String member, String suffrage, Runnable cause)
            throws IOException {
        try (InputStream log = Files.newInputStream(leader.log())) {
            log.readAllBytes();
            cause.run();
            awaitLine(log, step, leader);
        }
        leader.kill9().launch();
        leader.await(
                "lists three voters, and %s as a %s".formatted(member, suffrage), TestCluster.LEADER_WITHIN, () -> {
                    JsonNode listing = leader.json("/cluster/nodes");
                    return require(
                            members(listing, suffrage).contains(member)
                                    && members(listing, "Voter").size() == 3
                                    && !isSwapping(listing),
                            listing);
                });
    }

    /** A former leader that was swapped out gets its vote back if the spread requires it. */
    private void awaitSettledPlacement() {
        Await.that("the leader plans no further swap", TestCluster.LEADER_WITHIN, () -> {
            JsonNode listing = cluster.awaitLeader().json("/cluster/nodes");
            return require(!listing.path("placement").has("next") && !isSwapping(listing), listing);
        });
    }

    private static boolean isSwapping(JsonNode listing) {
        JsonNode swap = listing.at("/placement/swap");
        return swap.isObject() && !swap.has("finished_ms");
    }

    /** Throws instead of returning false, so that a timeout reports the last listing as its cause. */
    private static boolean require(boolean condition, JsonNode listing) {
        if (!condition) {
            throw new IllegalStateException("the members are " + listing);
        }
        return true;
    }

    private void setZone(String id, String zone) {
        String path = "/admin/records?name=" + PlacementRecords.ZONE + id;
        send(zone == null ? "DELETE" : "PUT", path, zone == null ? "" : "{\"zone\": \"%s\"}".formatted(zone));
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
        return members(node.json("/cluster/nodes"), suffrage);
    }

    private static List<String> members(JsonNode listing, String suffrage) {
        return listing.path("nodes")
                .valueStream()
                .filter(member -> member.path("suffrage").asText().equals(suffrage))
                .map(member -> member.path("id").asText())
                .toList();
    }
}

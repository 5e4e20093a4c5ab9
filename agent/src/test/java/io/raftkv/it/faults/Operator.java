package io.raftkv.it.faults;

import io.raftkv.it.clients.NamedCounters;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Simulates an operator who runs procedures on the cluster while faults are injected. */
final class Operator {
    /** The target is 15 s on a dedicated machine, but the test machine runs five agents and their clients. */
    static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    /** The response timeout if agents must start first, up to five at once on two shared CPUs. */
    static final Duration STARTED_AND_ANSWERS_WITHIN = Duration.ofSeconds(75);

    private static final Duration PROCEDURE_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final TestCluster cluster;
    private final Random random;
    private final NamedCounters procedures = new NamedCounters();

    Operator(TestCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** Returns the number of attempts by procedure and result. */
    NamedCounters procedures() {
        return procedures;
    }

    /** Requests a snapshot or a leadership transfer on a random running node. The request may fail or time out. */
    void work() {
        List<TestNode> alive = cluster.alive();
        TestNode node = alive.get(random.nextInt(alive.size()));
        boolean snapshot = random.nextBoolean();
        attempt(snapshot ? "snapshot" : "transfer", node, snapshot ? "/admin/snapshot" : "/cluster/transfer");
    }

    private void attempt(String name, TestNode node, String path) {
        try {
            procedures.count(name + " "
                    + Http.send(TIMEOUT, "POST", node.url(path), new byte[0]).status());
        } catch (IOException e) {
            procedures.count(name + " without a response");
        }
    }

    /** Removes a member, wipes it, and lets it rejoin with the same ID. */
    void replace(TestNode member) {
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node != member).toList();
        TestNode contact = others.get(random.nextInt(others.size()));
        post(contact, "/cluster/remove", "{\"node_id\":\"" + member.id() + "\"}");
        member.kill9().wipe();
        post(
                contact,
                "/cluster/join",
                "{\"node_id\":\"" + member.id() + "\",\"addr\":\"" + member.raftAddress() + "\"}");
        member.launch();
        cluster.awaitVoters(cluster.nodes().size());
        procedures.count("replace 200");
    }

    /** Transfers leadership to the member, unless it is already the leader. */
    void transferLeadershipTo(TestNode member) {
        byte[] json = ("{\"node_id\":\"" + member.id() + "\"}").getBytes(StandardCharsets.UTF_8);
        Await.that(member.id() + " leads", PROCEDURE_TIMEOUT, () -> {
            TestNode leader = cluster.awaitLeader();
            if (leader == member) {
                return true;
            }
            String url = leader.url("/cluster/transfer");
            procedures.count("transfer "
                    + Http.send(TIMEOUT, "POST", url, json, "Content-Type", "application/json")
                            .status());
            return false;
        });
    }

    /** Waits until every node has served a write and a linearizable read. The limit applies to all nodes together. */
    void awaitServing(List<TestNode> nodes, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        for (TestNode node : nodes) {
            Duration remaining = Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
            Await.that(node.id() + " serves requests, see " + node.log(), remaining, () -> {
                if (!node.isAlive()) {
                    throw new AssertionError(node.id() + " exited: " + node.logTail());
                }
                return Http.send(TIMEOUT, "PUT", node.url("/keys/answers"), new byte[0])
                                        .status()
                                == 201
                        && Http.send(TIMEOUT, "GET", node.url("/keys/answers"), null)
                                        .status()
                                == 200;
            });
        }
    }

    private static void post(TestNode node, String path, String json) {
        Await.that(path + " at " + node.id() + ": " + json, PROCEDURE_TIMEOUT, () -> {
            TestResponse response = Http.send(
                    PROCEDURE_TIMEOUT,
                    "POST",
                    node.url(path),
                    json.getBytes(StandardCharsets.UTF_8),
                    "Content-Type",
                    "application/json");
            if (response.status() != 200) {
                throw new IOException(response.toString());
            }
            return true;
        });
    }
}

package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.clients.NamedCounters;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Adds, removes and replaces members in random order, keeping three to five voters, while another node has a fault. A
 * removal that is rejected because it risks quorum is retried after that node has recovered.
 */
final class MembershipChurn {
    private static final int VOTERS_MIN = 3;
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private final NodeNetwork network;
    private final Random random;
    private final Operator operator;
    private final Set<String> members;
    private final NamedCounters counters = new NamedCounters();

    private enum Change {
        JOIN,
        REMOVE,
        REPLACE
    }

    /** The fault that affects another node during a membership change. */
    private enum ConcurrentFault {
        NONE,
        /** A voter is down before the change begins. */
        DEAD,
        /** A voter is isolated from all other nodes. */
        ISOLATED,
        /** A third of the packets to and from a voter are dropped. */
        LOSS,
        /**
         * The leader is killed and restarted during the change. If the leader is the changed node, another voter is.
         */
        KILLED_DURING_CHANGE
    }

    MembershipChurn(TestCluster cluster, NodeNetwork network, long seed) {
        this.cluster = cluster;
        this.network = network;
        this.random = new Random(seed);
        this.operator = new Operator(cluster, random);
        this.members = new TreeSet<>(network.ids());
    }

    /** Runs the changes and returns a summary for the test report. */
    String run(int changes) throws IOException {
        for (int i = 1; i <= changes; i++) {
            Change change = chooseRandom();
            TestNode node = chooseRandom(change == Change.JOIN ? nonmembers() : members);
            ConcurrentFault fault = ConcurrentFault.values()[random.nextInt(ConcurrentFault.values().length)];
            System.out.println("change " + i + ": " + change + " " + node.id() + " of " + members + ", " + fault);
            applyChange(change, node, fault);
            requireStableMembership();
        }
        for (String id : nonmembers()) {
            join(cluster.node(id), members, members);
            requireStableMembership();
        }
        return "changes " + counters;
    }

    private Change chooseRandom() {
        List<Change> possible = members.size() == VOTERS_MIN
                ? List.of(Change.JOIN, Change.REPLACE)
                : members.size() == network.ids().size()
                        ? List.of(Change.REMOVE, Change.REPLACE)
                        : List.of(Change.values());
        return possible.get(random.nextInt(possible.size()));
    }

    private TestNode chooseRandom(Set<String> ids) {
        return cluster.node(List.copyOf(ids).get(random.nextInt(ids.size())));
    }

    private Set<String> nonmembers() {
        Set<String> nonmembers = new TreeSet<>(network.ids());
        nonmembers.removeAll(members);
        return nonmembers;
    }

    private void applyChange(Change change, TestNode node, ConcurrentFault fault) throws IOException {
        Set<String> others = new TreeSet<>(members);
        others.remove(node.id());
        TestNode leader = cluster.awaitLeader();
        TestNode faulty =
                fault == ConcurrentFault.KILLED_DURING_CHANGE && leader != node ? leader : chooseRandom(others);
        inject(fault, faulty);
        Set<String> healthy = new TreeSet<>(others);
        if (fault != ConcurrentFault.NONE) {
            healthy.remove(faulty.id());
        }
        // A node that is killed during the change was still reachable when the leader checked the quorum.
        Set<String> reachable = fault == ConcurrentFault.DEAD || fault == ConcurrentFault.ISOLATED ? healthy : others;
        CompletableFuture<Void> restart = fault == ConcurrentFault.KILLED_DURING_CHANGE
                ? CompletableFuture.runAsync(() -> faulty.kill9().launch())
                : CompletableFuture.completedFuture(null);
        boolean safe = change == Change.JOIN || remove(node, healthy, reachable);
        restart.join();
        if (!safe) {
            heal(faulty);
            operator.awaitServing(List.of(faulty), Operator.STARTED_AND_ANSWERS_WITHIN);
            assertThat(remove(node, others, others))
                    .as("removal of " + node.id() + " with all other nodes healthy")
                    .isTrue();
        }
        if (change != Change.REMOVE) {
            join(node, healthy, reachable);
        }
        heal(faulty);
        counters.count(change + " " + fault);
    }

    private void inject(ConcurrentFault fault, TestNode faulty) {
        switch (fault) {
            case DEAD -> faulty.kill9();
            case ISOLATED, LOSS -> {
                int percent = fault == ConcurrentFault.LOSS ? 33 : 100;
                network.ids().stream()
                        .filter(other -> !other.equals(faulty.id()))
                        .forEach(other ->
                                network.lose(other, faulty.id(), percent).lose(faulty.id(), other, percent));
                network.apply();
            }
            case NONE, KILLED_DURING_CHANGE -> {}
        }
    }

    private void heal(TestNode faulty) {
        network.heal();
        if (!faulty.isAlive()) {
            faulty.launch();
        }
    }

    /**
     * @param healthy the nodes to which the request may be sent
     * @param reachable the nodes that count toward a quorum
     * @return false if the removal was rejected because too few voters would be reachable
     */
    private boolean remove(TestNode node, Set<String> healthy, Set<String> reachable) throws IOException {
        TestResponse response = postToAny(healthy, "/cluster/remove", "{\"node_id\":\"" + node.id() + "\"}");
        if (response.code().equals("QUORUM_AT_RISK")) {
            counters.count("rejected to protect quorum");
            return false;
        }
        members.remove(node.id());
        requireReachableMajority(reachable);
        node.kill9().wipe();
        return true;
    }

    private void join(TestNode node, Set<String> healthy, Set<String> reachable) throws IOException {
        postToAny(
                healthy,
                "/cluster/join",
                "{\"node_id\":\"" + node.id() + "\",\"addr\":\"" + node.raftAddress() + "\",\"http\":\"" + node.url("")
                        + "\"}");
        members.add(node.id());
        if (!node.isAlive()) {
            node.launch();
        }
        Await.that(node.id() + " is a voter, see " + node.log(), CHANGE_TIMEOUT, () -> {
            for (String id : healthy) {
                if (voters(cluster.node(id)).contains(node.id())) {
                    return true;
                }
            }
            return false;
        });
        Set<String> withNewMember = new HashSet<>(reachable);
        withNewMember.add(node.id());
        requireReachableMajority(withNewMember);
    }

    /** Tries the healthy nodes in turn, until one accepts the request or rejects it because it risks quorum. */
    private TestResponse postToAny(Set<String> healthy, String path, String json) {
        int[] turn = {random.nextInt(healthy.size())};
        return Await.until(path + " " + json + " at " + healthy, CHANGE_TIMEOUT, () -> {
            TestNode contact = cluster.node(List.copyOf(healthy).get(turn[0]++ % healthy.size()));
            TestResponse response = Http.send(
                    REQUEST_TIMEOUT,
                    "POST",
                    contact.url(path),
                    json.getBytes(StandardCharsets.UTF_8),
                    "Content-Type",
                    "application/json");
            if (response.status() != 200 && !response.code().equals("QUORUM_AT_RISK")) {
                throw new IOException(response.toString());
            }
            return response;
        });
    }

    /** Checks that a majority of the voters is reachable right after a change, while the fault is still active. */
    private void requireReachableMajority(Set<String> reachable) throws IOException {
        Set<String> voters = Await.until("a node reports the new voters", CHANGE_TIMEOUT, () -> {
            for (String id : reachable) {
                Set<String> reported = voters(cluster.node(id));
                if (reported.equals(members)) {
                    return reported;
                }
            }
            return null;
        });
        long alive = voters.stream().filter(reachable::contains).count();
        assertThat(2 * alive)
                .as("twice the number of reachable voters: %s of %s", reachable, voters)
                .isGreaterThan(voters.size());
    }

    private static Set<String> voters(TestNode node) throws IOException {
        Set<String> voters = new TreeSet<>();
        for (JsonNode member : node.json("/cluster/nodes").path("nodes")) {
            if (member.path("suffrage").asText().equals("Voter")) {
                voters.add(member.path("id").asText());
            }
        }
        return voters;
    }

    /** Waits until all members report the same membership, are voters and serve requests. */
    private void requireStableMembership() {
        List<TestNode> nodes = members.stream().map(cluster::node).toList();
        for (TestNode node : nodes) {
            Await.that(node.id() + " lists exactly " + members + ", see " + node.log(), CHANGE_TIMEOUT, () -> {
                JsonNode listed = node.json("/cluster/nodes").path("nodes");
                return voters(node).equals(members) && listed.size() == members.size();
            });
        }
        operator.awaitServing(nodes, Operator.STARTED_AND_ANSWERS_WITHIN);
    }
}

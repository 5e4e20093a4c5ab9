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
 * Nodes are taken into the cluster, removed and replaced in random order, three to five at a time, each while another
 * node is in trouble. What is refused because it would stop the cluster is done again once that node is well.
 */
final class MembershipChurn {
    private static final int VOTERS_MIN = 3;
    private static final Duration DONE_WITHIN = Duration.ofSeconds(90);
    private static final Duration REQUEST_WITHIN = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private final NodeNetwork network;
    private final Random random;
    private final Operator operator;
    private final Set<String> members;
    private final NamedCounters done = new NamedCounters();

    private enum Change {
        JOIN,
        REMOVE,
        REPLACE
    }

    /** What keeps another node from its work during a change. */
    private enum Trouble {
        NONE,
        /** A voter is down before the change begins. */
        DEAD,
        /** A voter hears no other node, and none hears it. */
        CUT_OFF,
        /** Every third packet from and to a voter is lost. */
        LOSS,
        /** The leader, or another voter if the leader is what changes, is killed meanwhile and starts again at once. */
        DIES_MEANWHILE
    }

    MembershipChurn(TestCluster cluster, NodeNetwork network, long seed) {
        this.cluster = cluster;
        this.network = network;
        this.random = new Random(seed);
        this.operator = new Operator(cluster, random);
        this.members = new TreeSet<>(network.ids());
    }

    /** @return what was done */
    String run(int changes) throws IOException {
        for (int i = 1; i <= changes; i++) {
            Change change = draw();
            TestNode node = draw(change == Change.JOIN ? outside() : members);
            Trouble trouble = Trouble.values()[random.nextInt(Trouble.values().length)];
            System.out.println("change " + i + ": " + change + " " + node.id() + " of " + members + ", " + trouble);
            carryOut(change, node, trouble);
            requireNobodyHalfWay();
        }
        for (String id : outside()) {
            join(cluster.node(id), members, members);
            requireNobodyHalfWay();
        }
        return "changes " + done;
    }

    private Change draw() {
        List<Change> possible = members.size() == VOTERS_MIN
                ? List.of(Change.JOIN, Change.REPLACE)
                : members.size() == network.ids().size()
                        ? List.of(Change.REMOVE, Change.REPLACE)
                        : List.of(Change.values());
        return possible.get(random.nextInt(possible.size()));
    }

    private TestNode draw(Set<String> ids) {
        return cluster.node(List.copyOf(ids).get(random.nextInt(ids.size())));
    }

    private Set<String> outside() {
        Set<String> outside = new TreeSet<>(network.ids());
        outside.removeAll(members);
        return outside;
    }

    private void carryOut(Change change, TestNode node, Trouble trouble) throws IOException {
        Set<String> others = new TreeSet<>(members);
        others.remove(node.id());
        TestNode leader = cluster.awaitLeader();
        TestNode sick = trouble == Trouble.DIES_MEANWHILE && leader != node ? leader : draw(others);
        begin(trouble, sick);
        Set<String> well = new TreeSet<>(others);
        if (trouble != Trouble.NONE) {
            well.remove(sick.id());
        }
        // One that dies later did answer when the change was decided.
        Set<String> living = trouble == Trouble.DEAD || trouble == Trouble.CUT_OFF ? well : others;
        CompletableFuture<Void> death = trouble == Trouble.DIES_MEANWHILE
                ? CompletableFuture.runAsync(() -> sick.kill9().launch())
                : CompletableFuture.completedFuture(null);
        boolean safe = change == Change.JOIN || remove(node, well, living);
        death.join();
        if (!safe) {
            heal(sick);
            operator.awaitAnswers(List.of(sick), Operator.STARTED_AND_ANSWERS_WITHIN);
            assertThat(remove(node, others, others))
                    .as("removal of " + node.id() + " with all others well")
                    .isTrue();
        }
        if (change != Change.REMOVE) {
            join(node, well, living);
        }
        heal(sick);
        done.count(change + " " + trouble);
    }

    private void begin(Trouble trouble, TestNode sick) {
        switch (trouble) {
            case DEAD -> sick.kill9();
            case CUT_OFF, LOSS -> {
                int percent = trouble == Trouble.LOSS ? 33 : 100;
                network.ids().stream()
                        .filter(other -> !other.equals(sick.id()))
                        .forEach(
                                other -> network.lose(other, sick.id(), percent).lose(sick.id(), other, percent));
                network.apply();
            }
            case NONE, DIES_MEANWHILE -> {}
        }
    }

    private void heal(TestNode sick) {
        network.heal();
        if (!sick.isAlive()) {
            sick.launch();
        }
    }

    /**
     * @param well whom an operator would ask
     * @param living who answers at all
     * @return false if that was refused, because too few voters would answer then
     */
    private boolean remove(TestNode node, Set<String> well, Set<String> living) throws IOException {
        TestResponse response = ask(well, "/cluster/remove", "{\"node_id\":\"" + node.id() + "\"}");
        if (response.code().equals("QUORUM_AT_RISK")) {
            done.count("refused for the quorum");
            return false;
        }
        members.remove(node.id());
        requireLivingMajority(living);
        node.kill9().wipe();
        return true;
    }

    private void join(TestNode node, Set<String> well, Set<String> living) throws IOException {
        ask(
                well,
                "/cluster/join",
                "{\"node_id\":\"" + node.id() + "\",\"addr\":\"" + node.raftAddress() + "\",\"http\":\"" + node.url("")
                        + "\"}");
        members.add(node.id());
        if (!node.isAlive()) {
            node.launch();
        }
        Await.that(node.id() + " has a vote, see " + node.log(), DONE_WITHIN, () -> {
            for (String id : well) {
                if (voters(cluster.node(id)).contains(node.id())) {
                    return true;
                }
            }
            return false;
        });
        Set<String> withIt = new HashSet<>(living);
        withIt.add(node.id());
        requireLivingMajority(withIt);
    }

    /** Asks the nodes that are well in turn, until one carries it out or refuses it for the sake of the quorum. */
    private TestResponse ask(Set<String> well, String path, String json) {
        int[] turn = {random.nextInt(well.size())};
        return Await.until(path + " " + json + " at " + well, DONE_WITHIN, () -> {
            TestNode contact = cluster.node(List.copyOf(well).get(turn[0]++ % well.size()));
            TestResponse response = Http.send(
                    REQUEST_WITHIN,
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

    /** Right after a change was committed, and with the node still in trouble that was so before. */
    private void requireLivingMajority(Set<String> living) throws IOException {
        Set<String> voters = Await.until("a node tells the voters", DONE_WITHIN, () -> {
            for (String id : living) {
                Set<String> reported = voters(cluster.node(id));
                if (reported.equals(members)) {
                    return reported;
                }
            }
            return null;
        });
        long alive = voters.stream().filter(living::contains).count();
        assertThat(2 * alive)
                .as("living voters, twice: %s of %s", living, voters)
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

    /** Every member names the same members, all of them have a vote, and each of them serves. */
    private void requireNobodyHalfWay() {
        List<TestNode> nodes = members.stream().map(cluster::node).toList();
        for (TestNode node : nodes) {
            Await.that(node.id() + " names " + members + " and nobody else, see " + node.log(), DONE_WITHIN, () -> {
                JsonNode listed = node.json("/cluster/nodes").path("nodes");
                return voters(node).equals(members) && listed.size() == members.size();
            });
        }
        operator.awaitAnswers(nodes, Operator.STARTED_AND_ANSWERS_WITHIN);
    }
}

package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a minority partition serves no write or linearizable read, even before its leader steps down. */
class MinorityIT {
    private static final Duration NEW_LEADER_WITHIN = Duration.ofSeconds(60);
    /** Enough for some to come before and some after an isolated leader has stepped down. */
    private static final int REFUSALS = 40;

    private static final Duration ASKED_FOR_MAX = Duration.ofSeconds(90);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldNotServeFromAnIsolatedLeader() throws IOException {
        try (NodeNetwork network = FaultCluster.network(3)) {
            FaultCluster.start(cluster, network);
            partitionAndVerify(network, List.of(cluster.awaitLeader()));
            cluster.startOver();
        }
    }

    @Test
    @Tag("weekly-processes")
    void shouldNotServeFromLeadersMinorityPartitionOfFiveNodes() throws IOException {
        try (NodeNetwork network = FaultCluster.network(5)) {
            FaultCluster.start(cluster, network);
            partitionAndVerify(network, List.of(cluster.awaitLeader(), cluster.awaitFollower()));
            cluster.startOver();
        }
    }

    private void partitionAndVerify(NodeNetwork network, List<TestNode> minority) throws IOException {
        List<TestNode> majority = new ArrayList<>(cluster.nodes());
        majority.removeAll(minority);
        assertThat(majority.get(0).put("key", "before").status()).isEqualTo(201);
        minority.forEach(one -> majority.forEach(other -> network.cutBothWays(one.id(), other.id())));
        network.apply();

        TestNode elsewhere = majority.get(0);
        int refused;
        try (MinorityClients minorityClients = MinorityClients.start(minority, "key", 2)) {
            Await.that(
                    "the majority acknowledges",
                    NEW_LEADER_WITHIN,
                    () -> elsewhere.put("key", "after").status() == 201);
            Await.that("the minority was asked long enough", ASKED_FOR_MAX, () -> minorityClients.isDoneAt(REFUSALS));
            for (TestNode node : minority) {
                assertThat(node.get("/keys/key?consistency=stale").text()).isEqualTo("before");
            }
            refused = minorityClients.refused();
        }
        System.out.println(
                minority.size() + " of " + cluster.nodes().size() + " nodes refused " + refused + " requests");

        network.heal();
        for (TestNode node : minority) {
            Await.that(
                    node.id() + " is back",
                    Operator.RESPONSE_TIMEOUT,
                    () -> node.get("/keys/key").text().equals("after"));
        }
    }
}

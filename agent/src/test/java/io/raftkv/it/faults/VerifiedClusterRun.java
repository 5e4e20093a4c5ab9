package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.disk.DiskProbe;
import java.io.IOException;
import java.util.function.Supplier;

/** Bootstraps a cluster, injects faults while clients run, and then verifies the clients' history. */
final class VerifiedClusterRun {
    /** The default timeout. {@link Nemesis} bases the duration of its faults on this value. */
    private static final String ELECTION_TIMEOUT = "1s";

    /** The last node's election timeout, which is three times that of the other nodes. */
    private static final String LONG_ELECTION_TIMEOUT = "3s";

    private VerifiedClusterRun() {}

    /** Injects faults into a cluster while its clients run. */
    interface Scenario {
        /** Must leave every node as a healthy member. Returns a summary for the test report. */
        String run(NodeNetwork network) throws IOException;
    }

    /** @param operations the minimum number of operations to record */
    static void run(TestCluster cluster, int nodes, long seed, int operations, Scenario faults) throws IOException {
        run(cluster, nodes, seed, operations, VerifiedClients.BUSY, faults);
    }

    /** @param pauseMillisMax the longest pause between a client's operations */
    static void run(TestCluster cluster, int nodes, long seed, int operations, int pauseMillisMax, Scenario faults)
            throws IOException {
        // Larger clusters cover the formats that are written without the Consul API.
        run(
                cluster,
                nodes,
                seed,
                operations,
                faults,
                () -> nodes == 3
                        ? VerifiedClients.startOnBothApis(cluster.nodes(), pauseMillisMax, seed)
                        : VerifiedClients.start(cluster.nodes(), pauseMillisMax, seed));
    }

    static void run(
            TestCluster cluster,
            int nodes,
            long seed,
            int operations,
            Scenario faults,
            Supplier<VerifiedClients> startClients)
            throws IOException {
        try (NodeNetwork network = FaultCluster.network(nodes)) {
            String longTimeoutNode = "node" + nodes;
            cluster.configureNewNodes(node -> {
                DiskProbe.on(node);
                node.set(
                        "raft.election_timeout",
                        node.id().equals(longTimeoutNode) ? LONG_ELECTION_TIMEOUT : ELECTION_TIMEOUT);
            });
            FaultCluster.start(cluster, network);
            try (VerifiedClients clients = startClients.get()) {
                clients.watch(cluster::nodes, seed);
                clients.hold(cluster::nodes, seed);
                String summary = faults.run(network);
                clients.await(operations);
                System.out.printf("seed %d, %d nodes: %s%n", seed, nodes, summary);
                System.out.println(clients.verify(cluster.home()));
            }
            assertThat(FaultCluster.stateHashes(cluster)).hasSize(1);
            cluster.startOver();
        }
    }
}

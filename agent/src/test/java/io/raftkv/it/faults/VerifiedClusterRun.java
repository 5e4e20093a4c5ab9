package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.disk.DiskProbe;
import java.io.IOException;
import java.util.function.Supplier;

/** One cluster from its founding through many faults to the judgement on what its clients were told. */
final class VerifiedClusterRun {
    /** The default. {@link Nemesis} measures the length of its faults by it. */
    private static final String ELECTION_TIMEOUT = "1s";

    /** Three times that of the others. */
    private static final String PATIENT = "3s";

    private VerifiedClusterRun() {}

    /** What happens to a cluster while its clients work. */
    interface Trouble {
        /** Ends with every node in the cluster and well. @return what was done, for the report */
        String run(NodeNetwork network) throws IOException;
    }

    /** @param operations that are recorded at least */
    static void run(TestCluster cluster, int nodes, long seed, int operations, Trouble trouble) throws IOException {
        run(cluster, nodes, seed, operations, VerifiedClients.BUSY, trouble);
    }

    /** @param pauseMillisMax of the clients */
    static void run(TestCluster cluster, int nodes, long seed, int operations, int pauseMillisMax, Trouble trouble)
            throws IOException {
        // Larger clusters cover the formats that are written without the Consul API.
        run(
                cluster,
                nodes,
                seed,
                operations,
                trouble,
                () -> nodes == 3
                        ? VerifiedClients.startOnBothApis(cluster.nodes(), pauseMillisMax, seed)
                        : VerifiedClients.start(cluster.nodes(), pauseMillisMax, seed));
    }

    static void run(
            TestCluster cluster,
            int nodes,
            long seed,
            int operations,
            Trouble trouble,
            Supplier<VerifiedClients> startClients)
            throws IOException {
        try (NodeNetwork network = FaultCluster.network(nodes)) {
            String patient = "node" + nodes;
            cluster.equip(node -> {
                DiskProbe.on(node);
                node.set("raft.election_timeout", node.id().equals(patient) ? PATIENT : ELECTION_TIMEOUT);
            });
            FaultCluster.start(cluster, network);
            try (VerifiedClients clients = startClients.get()) {
                clients.watch(cluster::nodes, seed);
                clients.hold(cluster::nodes, seed);
                String done = trouble.run(network);
                clients.await(operations);
                System.out.printf("seed %d, %d nodes: %s%n", seed, nodes, done);
                System.out.println(clients.judge(cluster.home()));
            }
            assertThat(FaultCluster.stateHashes(cluster)).hasSize(1);
            cluster.startOver();
        }
    }
}

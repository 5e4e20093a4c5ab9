package io.raftkv.it.faults;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Starts voters in network namespaces, configured so that any of them can be wiped and rejoin. */
final class FaultCluster {
    private static final Duration SAME_WITHIN = Duration.ofSeconds(60);

    private FaultCluster() {}

    static NodeNetwork network(int nodes) {
        return NodeNetwork.of(
                IntStream.rangeClosed(1, nodes).mapToObj(i -> "node" + i).toList());
    }

    /** Starts one voter for each host of the network. */
    static void start(TestCluster cluster, NodeNetwork network) {
        cluster.on(network);
        cluster.configureNewNodes(FaultCluster::configure);
        cluster.voters(network.ids().size());
        String everybody = cluster.nodes().stream().map(node -> node.url("")).collect(Collectors.joining(","));
        cluster.nodes().forEach(node -> node.set("raft.bootstrap", null).set("raft.join_addr", everybody));
    }

    /** Waits until all replicas stand at one index, and returns their state hashes there. */
    static Set<String> stateHashes(TestCluster cluster) {
        return Await.until("all replicas at one index", SAME_WITHIN, () -> {
            Set<Long> indexes = new HashSet<>();
            Set<String> hashes = new HashSet<>();
            for (TestNode node : cluster.nodes()) {
                var response = hash(node);
                indexes.add(response.path("index").asLong());
                hashes.add(response.path("state_hash").asText() + " of " + response.path("key_count"));
            }
            return indexes.size() == 1 ? hashes : null;
        });
    }

    private static com.fasterxml.jackson.databind.JsonNode hash(TestNode node) throws IOException {
        return node.json("/admin/hash");
    }

    private static void configure(TestNode node) {
        node.set("limits.request_timeout", "5s")
                // Small enough that the WAL is compacted and snapshots are installed during the test.
                .set("storage.snapshot_every", "2000")
                .set("storage.snapshot_min_interval", "5s")
                .set("wal.segment_size", "256KiB");
    }
}

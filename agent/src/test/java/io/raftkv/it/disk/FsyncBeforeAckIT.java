package io.raftkv.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Traces the agents' system calls, and checks that a majority has written each entry to its WAL and fsynced that file
 * between the request and its response.
 */
class FsyncBeforeAckIT {
    private static final int WRITES = Campaign.scaled(60, 3_000);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final Map<TestNode, DiskProbe> probes = new HashMap<>();

    /** An acknowledged write of a unique key. The times use the same clock as the probes. */
    private record Acknowledged(String key, long sentNanos, long acknowledgedNanos) {}

    @Test
    void shouldAcknowledgeOnlyAfterQuorumHasFsyncedTheEntry() throws IOException {
        assertFsyncBeforeAck(3);
    }

    @ParameterizedTest
    @Tag("weekly-processes")
    @ValueSource(ints = {1, 5})
    void shouldWaitForQuorumFsyncInOtherClusterSizes(int nodes) throws IOException {
        assertFsyncBeforeAck(nodes);
    }

    private void assertFsyncBeforeAck(int nodes) throws IOException {
        cluster.configureNewNodes(node -> probes.put(node, DiskProbe.on(node)));
        if (nodes == 1) {
            cluster.single();
        } else {
            cluster.voters(nodes);
        }
        cluster.awaitLeader();

        List<Acknowledged> acknowledged = write();

        assertThat(acknowledged).hasSize(WRITES);
        Map<String, Integer> syncedBy = countNodesThatSynced(acknowledged);
        for (Acknowledged one : acknowledged) {
            assertThat(syncedBy.getOrDefault(one.key(), 0))
                    .as("nodes of %s that forced %s before it was answered", nodes, one.key())
                    .isGreaterThan(nodes / 2);
        }
        System.out.printf("force before answer, %d nodes: %d of %d%n", nodes, acknowledged.size(), WRITES);
    }

    /** Writes sequentially, through each node in turn. */
    private List<Acknowledged> write() throws IOException {
        List<Acknowledged> acknowledged = new ArrayList<>();
        for (int number = 0; acknowledged.size() < WRITES; number++) {
            assertThat(number).as("requests for %s answers", WRITES).isLessThan(2 * WRITES);
            String key = DiskProbe.MARK + number;
            TestNode node = cluster.nodes().get(number % cluster.nodes().size());
            long sent = System.nanoTime();
            TestResponse response = node.put(key, "value of " + key);
            long received = System.nanoTime();
            if (response.status() == 201) {
                acknowledged.add(new Acknowledged(key, sent, received));
            }
        }
        return acknowledged;
    }

    private Map<String, Integer> countNodesThatSynced(List<Acknowledged> acknowledged) {
        Map<String, Integer> count = new HashMap<>();
        for (DiskProbe probe : probes.values()) {
            List<DiskProbe.Fsync> fsyncs = probe.fsyncs();
            Map<String, DiskProbe.Write> writes = new HashMap<>();
            probe.writes().stream()
                    .filter(write -> write.path().endsWith(".wal"))
                    .forEach(write -> write.marks().forEach(mark -> writes.putIfAbsent(mark, write)));
            for (Acknowledged one : acknowledged) {
                DiskProbe.Write write = writes.get(one.key());
                if (write != null
                        && write.startNanos() > one.sentNanos()
                        && isSynced(fsyncs, write, one.acknowledgedNanos())) {
                    count.merge(one.key(), 1, Integer::sum);
                }
            }
        }
        return count;
    }

    private static boolean isSynced(List<DiskProbe.Fsync> fsyncs, DiskProbe.Write write, long byNanos) {
        return fsyncs.stream()
                .anyMatch(fsync -> fsync.errno() == 0
                        && fsync.path().equals(write.path())
                        && fsync.startNanos() >= write.endNanos()
                        && fsync.endNanos() <= byNanos);
    }
}

package io.raftkv.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import io.raftkv.it.disk.DiskProbe.Fault;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Makes an fsync fail with EIO ({@code Fault.FORCE}). The agent must exit without acknowledging the affected writes or
 * retrying the fsync, and log the file and a remedy. After a restart, it must have every acknowledged write.
 */
class FsyncFailureIT {
    private static final int EXIT_FATAL = 70;
    private static final int EXIT_NOT_STARTED = 1;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final Map<TestNode, DiskProbe> probes = new HashMap<>();

    @ParameterizedTest
    @Tag("weekly-processes")
    @CsvSource({
        "log, false, *.wal",
        "log, true, *.wal",
        "directory, false, */data",
        "snapshot, false, */snapshots/*",
        "snapshot, false, */snapshots/*.sst"
    })
    void shouldExitSingleNodeWithoutAcknowledgingTheWrite(String description, boolean permanent, String pattern)
            throws IOException {
        TestNode node = startSingleNode();
        DiskProbe probe = probes.get(node);
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(50);
            injectFsyncFailure(probe, permanent, pattern);
            if (description.equals("snapshot")) {
                assertNotAcknowledged(() -> node.post("/admin/snapshot", ""));
            }
            assertThat(node.awaitExit()).isEqualTo(EXIT_FATAL);
            writer.close();
            assertLoggedAndNotRetried(node, probe);
            if (permanent) {
                assertThat(node.launch().awaitExit()).isEqualTo(EXIT_NOT_STARTED);
                assertThat(node.logTail())
                        .contains("cannot start: could not fsync")
                        .contains(".wal: ");
                probe.repair();
            }
            node.start();
            cluster.awaitReady(node);
            writer.verify(node);
            assertThat(node.put("after", "1").status()).isEqualTo(201);
        }
    }

    /** The write may survive the restart, but must not have been acknowledged. */
    @Test
    void shouldNeverAcknowledgeTheAffectedWrite() throws IOException {
        TestNode node = startSingleNode();
        assertThat(node.put("before", "1").status()).isEqualTo(201);
        probes.get(node).failOnce(Fault.FORCE, "*.wal");

        assertNotAcknowledged(() -> node.put("concerned", "1"));

        assertThat(node.awaitExit()).isEqualTo(EXIT_FATAL);
        node.start();
        cluster.awaitReady(node);
        assertThat(node.get("/keys/before").text()).isEqualTo("1");
        assertThat(node.get("/keys/concerned").status()).isIn(200, 404);
    }

    @Test
    @Tag("weekly-processes")
    void shouldExitWhenTermCannotBePersisted() throws IOException {
        TestNode node = startSingleNode();
        assertThat(node.put("before", "1").status()).isEqualTo(201);
        node.terminate();
        probes.get(node).failOnce(Fault.FORCE, "*/raft/term-and-vote.tmp");

        assertThat(node.launch().awaitExit()).isEqualTo(EXIT_FATAL);

        assertLoggedAndNotRetried(node, probes.get(node));
        node.start();
        cluster.awaitReady(node);
        assertThat(node.get("/keys/before").text()).isEqualTo("1");
    }

    @Test
    @Tag("release-processes")
    void shouldContinueWithRemainingTwoNodes() throws IOException {
        cluster.configureNewNodes(node -> probes.put(node, DiskProbe.on(node)));
        cluster.voters(3);

        TestNode first = cluster.awaitLeader();
        failAndRepair(first);
        TestNode leader = cluster.awaitLeader();
        failAndRepair(cluster.nodes().stream()
                .filter(node -> node != first && node != leader)
                .findFirst()
                .orElseThrow());
    }

    private void failAndRepair(TestNode failing) throws IOException {
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(50);
            injectFsyncFailure(probes.get(failing), true, "*.wal");
            assertThat(failing.awaitExit()).isEqualTo(EXIT_FATAL);
            assertLoggedAndNotRetried(failing, probes.get(failing));
            cluster.awaitLeader();
            writer.awaitMore(50);
            probes.get(failing).repair();
            failing.start();
            cluster.awaitReady(failing);
            writer.awaitMore(20);
            writer.close();
            for (TestNode node : cluster.nodes()) {
                writer.verify(node);
            }
        }
    }

    @Test
    @Tag("weekly-processes")
    void shouldExitVoterThatCannotPersistVoteAndElectWithoutIt() throws IOException {
        cluster.configureNewNodes(node -> probes.put(node, DiskProbe.on(node)));
        cluster.voters(3);
        TestNode leader = cluster.awaitLeader();
        TestNode failing = cluster.awaitFollower();
        assertThat(leader.put("before", "1").status()).isEqualTo(201);
        probes.get(failing).failOnce(Fault.FORCE, "*/raft/term-and-vote.tmp");

        leader.kill9();

        assertThat(failing.awaitExit()).isEqualTo(EXIT_FATAL);
        assertLoggedAndNotRetried(failing, probes.get(failing));
        leader.start();
        TestNode next = cluster.awaitLeader();
        assertThat(next.get("/keys/before").text()).isEqualTo("1");
        failing.start();
        cluster.awaitReady(failing);
        assertThat(failing.get("/keys/before").text()).isEqualTo("1");
    }

    private TestNode startSingleNode() {
        cluster.configureNewNodes(node -> {
            probes.put(node, DiskProbe.on(node));
            node.set("wal.segment_size", "64KiB");
        });
        return cluster.single();
    }

    private static void injectFsyncFailure(DiskProbe probe, boolean permanent, String pattern) {
        if (permanent) {
            probe.failAlways(Fault.FORCE, pattern);
        } else {
            probe.failOnce(Fault.FORCE, pattern);
        }
    }

    /** Checks that one log line names the file and the remedy, and that the failed fsync was not retried. */
    private static void assertLoggedAndNotRetried(TestNode node, DiskProbe probe) {
        List<DiskProbe.Fsync> fsyncs = probe.fsyncs();
        DiskProbe.Fsync failed =
                fsyncs.stream().filter(fsync -> fsync.errno() != 0).findFirst().orElseThrow();
        assertThat(node.logText().lines().filter(line -> line.contains("fatal error, the agent stops now")))
                .singleElement()
                .asString()
                .contains(failed.path())
                .contains("Input/output error")
                .contains("remedy=\"check the disk");
        assertThat(fsyncs.stream()
                        .filter(fsync -> fsync.pid() == failed.pid()
                                && fsync.path().equals(failed.path())
                                && fsync.startNanos() > failed.endNanos()))
                .as("fsyncs after the failed one")
                .isEmpty();
    }

    private interface Request {
        TestResponse send() throws IOException;
    }

    private static void assertNotAcknowledged(Request request) {
        try {
            assertThat(request.send().status()).isGreaterThanOrEqualTo(500);
        } catch (IOException unanswered) {
            // A missing response is not an acknowledgment either.
        }
    }
}

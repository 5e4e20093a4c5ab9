package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the runbook's procedures verbatim on a cluster (test resource {@code runbook/procedures.yaml}). Their sleeps are
 * skipped, and the test polls for each expected result instead.
 */
class RunbookProceduresIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final RunbookProcedures procedures = new RunbookProcedures(cluster, "procedures.yaml");

    @Test
    @Tag("release-processes")
    void shouldKeepDataThroughStepDownAndOutageProcedures() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        TestResponse written = nodes.get(0).put("kept", "value");
        assertThat(written.status()).isEqualTo(201);
        try (RunbookProcedures runbook = procedures.open()) {
            makeLeader("node1");
            runbook.carryOut("step-down, stop the leader");
            runbook.await("step-down, verify the new leader");
            nodes.get(0).start();
            cluster.awaitReady(nodes.get(0));

            makeLeader("node1");
            nodes.get(0).kill9();
            runbook.await("leader down, wait for the election");
            runbook.carryOut("leader down, recover the failed node");
            cluster.awaitLeader();

            runbook.carryOut("no leader, one node of three left");
            runbook.await("no leader, check the leader status on all nodes");
            runbook.await("no leader, symptoms");
            runbook.carryOut("no leader, check the cluster nodes");
            runbook.carryOut("restart the cluster");
            runbook.await("complete outage, verify recovery");

            nodes.forEach(TestNode::kill9);
            runbook.carryOut("complete outage, assess its scope");
            runbook.carryOut("complete outage, restart");
            runbook.await("complete outage, verify recovery");
        }
        for (TestNode node : nodes) {
            cluster.awaitReady(node);
            TestResponse read = node.get("/keys/kept");
            assertThat(read.text()).isEqualTo("value");
            assertThat(read.revision()).isEqualTo(written.revision());
            assertThat(node.get("/keys/unwritten").status()).isEqualTo(404);
        }
    }

    @Test
    @Tag("smoke")
    void shouldAddAndRemoveANode() throws IOException {
        List<TestNode> initialVoters = cluster.voters(3);
        TestResponse written = initialVoters.get(1).put("kept", "value");
        TestNode fourth = cluster.joining("node4", initialVoters.get(0));
        try (RunbookProcedures runbook = procedures.open()) {
            runbook.carryOut("add node4, start the service");
            runbook.await("add node4, verify the join");
            runbook.carryOut("the URL of join_addr, called for a member");

            runbook.carryOut("remove node3 from the cluster");
            runbook.carryOut("remove node3, stop the service");
            runbook.await("remove node3, verify the removal");
            runbook.carryOut("remove node3, clean up");
        }
        assertThat(initialVoters.get(2).data()).doesNotExist();
        cluster.awaitReady(fourth);
        TestResponse read = fourth.get("/keys/kept");
        assertThat(read.text()).isEqualTo("value");
        assertThat(read.revision()).isEqualTo(written.revision());
        assertThat(fourth.put("after", "removal").status()).isEqualTo(201);
    }

    /** Two placeholder files represent the old and new binaries, because the test only covers the rolling procedure. */
    @Test
    @Tag("release-processes")
    void shouldRunRollingUpgradeAndRollback() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        TestResponse written = nodes.get(0).put("kept", "value");
        try (RunbookProcedures runbook = procedures.open()) {
            Files.writeString(cluster.home().resolve("kvstore-v1.1.0"), "the new program\n");
            for (TestNode node : nodes) {
                Files.writeString(cluster.home().resolve(node.id()).resolve("local/bin/kvstore"), "the old program\n");
            }
            makeLeader("node1");
            runbook.carryOut("rolling upgrade, node2");
            runbook.await("rolling upgrade, verify node2");
            cluster.awaitReady(nodes.get(1));
            runbook.carryOut("rolling upgrade, node3");
            cluster.awaitReady(nodes.get(2));
            runbook.carryOut("rolling upgrade, node1, the leader, whose old program it does not keep");
            runbook.await("rolling upgrade, verify the cluster");
            runbook.carryOut("rollback");
        }
        for (TestNode node : nodes) {
            cluster.awaitReady(node);
            TestResponse read = node.get("/keys/kept");
            assertThat(read.text()).isEqualTo("value");
            assertThat(read.revision()).isEqualTo(written.revision());
        }
    }

    private void makeLeader(String id) {
        Await.that(id + " leads", SOON, () -> {
            TestNode leader = cluster.awaitLeader();
            if (leader.id().equals(id)) {
                return true;
            }
            leader.post("/cluster/transfer", "{\"node_id\":\"" + id + "\"}");
            return false;
        });
    }
}

package io.raftkv.ctl.feature.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code node drain} and {@code node undrain}, and the plans and refusals of {@code node restart}. */
final class NodeDrainCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        Files.writeString(home.resolve("ssh"), "#!/bin/sh\necho 'No such file or directory' >&2; exit 1\n");
        Files.setPosixFilePermissions(home.resolve("ssh"), PosixFilePermissions.fromString("rwx------"));
        startCluster(3);
    }

    private void startCluster(int nodes) throws Exception {
        cluster = FakeCluster.of(nodes);
        List<String> add = new ArrayList<>(List.of("context", "add", "prod", "--replace"));
        for (int i = 1; i <= nodes; i++) {
            add.addAll(
                    List.of("--node", "id=node" + i + ",http=" + cluster.node(i).url() + ",ssh=host" + i));
        }
        assertThat(run(add.toArray(String[]::new)).code()).isEqualTo(ExitCode.OK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKVCTL_SSH", home.resolve("ssh").toString())
                .run(arguments);
    }

    @Test
    void shouldTransferLeadershipBeforeDraining() {
        CtlRun run = run("node", "drain", "node1");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("node1  drained  0 requests in progress, node2 is the leader\n");
        assertThat(cluster.node(1).isDraining()).isTrue();
        List<String> changes = cluster.node(1).requests().stream()
                .filter(request -> request.startsWith("POST"))
                .toList();
        assertThat(changes).containsSubsequence("POST /cluster/transfer", "POST /admin/drain");
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    @Test
    void shouldTransferLeadershipToNodeWithLongestUptime() {
        cluster.node(2).uptimeSeconds(5);

        assertThat(run("node", "drain", "node1").out()).endsWith("node3 is the leader\n");
    }

    @Test
    void shouldListNodeAsDrained() throws Exception {
        run("node", "drain", "node3");

        assertThat(run("node", "list").outLines().get(3)).matches("node3 +follower +drained .*");
        CtlRun status = run("status");
        assertThat(status.out())
                .contains("HEALTHY")
                .contains("NODE_DRAINED node3: is drained: it serves no clients")
                .contains("raftkvctl node undrain node3");
        JsonNode json = Json.mapper().readTree(run("status", "-o", "json").out());
        assertThat(json.path("nodes").path(2).path("draining").asBoolean()).isTrue();

        CtlRun undrain = run("node", "undrain", "node3");
        assertThat(undrain.code()).isEqualTo(ExitCode.OK);
        assertThat(undrain.out()).isEqualTo("node3  serving\n");
        assertThat(run("node", "list").outLines().get(3)).matches("node3 +follower +up .*");
        assertThat(run("node", "undrain", "node3").err()).startsWith("node3 is not drained\n");
    }

    @Test
    void shouldReportInFlightRequestsOnDrainTimeout() {
        cluster.node(2).inFlight(3);

        CtlRun run = run("node", "drain", "node2", "--timeout", "1s");

        assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
        assertThat(run.err())
                .contains(
                        "node2 is drained, but some work did not finish in time: 3 requests in progress, node1 is the leader")
                .contains("raftkvctl node undrain node2");
        assertThat(cluster.node(2).isDraining()).isTrue();
        assertThat(cluster.lease().isHeld()).isFalse();
    }

    @Test
    void shouldChangeNothingInADryRun() {
        CtlRun run = run("node", "drain", "node1", "--dry-run");

        assertThat(run.out())
                .startsWith("PLAN  Drain node1 of prod\n")
                .containsSubsequence(
                        "nodes that will serve clients: 2 of 3", "  1. transfer leadership to another voter\n");
        assertThat(run.err()).isEqualTo("DRY RUN: nothing changed\n");
        assertThat(cluster.node(1).isDraining()).isFalse();
        assertThat(run("node", "undrain", "node1", "--dry-run").out()).startsWith("PLAN  Nothing to change");
    }

    @Test
    void shouldRefuseToDrainLastServingNode() {
        run("node", "drain", "node2");
        run("node", "drain", "node3");

        CtlRun refused = run("node", "drain", "node1");

        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("no other node serves").contains("--accept-outage");
        assertThat(run("node", "drain", "node1", "--accept-outage").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(cluster.node(1).isDraining()).isFalse();
        assertThat(run("node", "drain", "node9").code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldNotDrainWhileAnotherOperationHoldsLease() {
        cluster.lease().heldBy("alice@ops1 pid 4711", "upgrade run");

        assertThat(run("node", "drain", "node2").code()).isEqualTo(ExitCode.LOCKED);
        assertThat(cluster.node(2).isDraining()).isFalse();
        assertThat(run("node", "undrain", "node2").code())
                .as("undraining needs no lease")
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldPlanRestartWithNonvotersFirstAndLeaderLast() throws Exception {
        cluster.node(3).nonvoter();
        startCluster(4);
        cluster.node(3).nonvoter();
        cluster.leader("node2");

        CtlRun run = run("node", "restart", "--all", "--dry-run");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines())
                .containsSubsequence(
                        "PLAN  Restart 4 nodes of prod, one after another",
                        "  1. node3: restart service raftkv on host3, wait for the node to catch up",
                        "  2. node1: restart service raftkv on host1, wait for the node to catch up")
                .contains(
                        "  4. node2: transfer leadership, restart service raftkv on host2, wait for the node to catch up");
        assertThat(run.err()).endsWith("DRY RUN: nothing changed\n");
    }

    @Test
    void shouldRefuseRestartThatWouldLoseQuorum() {
        cluster.node(3).stop();

        CtlRun run = run("node", "restart", "node2", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err())
                .contains("without node2 the cluster would lose quorum", "only 1 would be left (node3 is down)");
        assertThat(run("node", "restart", "--all", "--dry-run").outLines())
                .as("a node that is down comes first")
                .contains("  1. node3: start service raftkv on host3, which is down, wait for the node to catch up");
    }

    @Test
    void shouldRequireContextNameWhenRestartCausesOutage() throws Exception {
        startCluster(2);

        assertThat(run("node", "restart", "--all", "--dry-run").out()).contains("OUTAGE: prod has too few voters");
        assertThat(run("node", "restart", "--all", "--yes").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(run("node", "restart", "node2", "--yes").err()).contains("--confirm prod");
    }

    @Test
    void shouldRejectInvalidOrUnmanagedRestartTargets() throws Exception {
        assertThat(run("node", "restart").code()).isEqualTo(ExitCode.USAGE);
        assertThat(run("node", "restart", "node1", "--all").code()).isEqualTo(ExitCode.USAGE);
        assertThat(run("node", "restart", "node9", "--yes").code()).isEqualTo(ExitCode.NOT_FOUND);
        cluster.node(2).withoutBootId();
        assertThat(run("node", "restart", "node2", "--yes").err()).contains("node2 does not report its boot ID");

        assertThat(run(
                                "context",
                                "add",
                                "prod",
                                "--replace",
                                "--node",
                                "id=node1,http=" + cluster.node(1).url())
                        .code())
                .isEqualTo(ExitCode.OK);
        CtlRun unmanaged = run("node", "restart", "--all", "--yes");
        assertThat(unmanaged.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(unmanaged.err()).contains("not in the inventory of context prod");
    }
}

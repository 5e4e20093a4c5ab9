package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupWriter;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that problems that would keep a node from rejoining after a restore are reported before any node is stopped.
 */
final class RestoreNodeSelectorTest {
    private static final int NODES = 3;

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;
    private final List<String> contextAddArguments = new ArrayList<>(List.of("context", "add", "prod"));

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(NODES);
        hosts = FakeHosts.in(home);
        for (int i = 1; i <= NODES; i++) {
            hosts.start(i, "active");
            contextAddArguments.addAll(List.of(
                    "--node",
                    "id=node" + i + ",http=" + cluster.node(i).url() + ",ssh=host" + i + ",data_dir=" + hosts.data(i)));
        }
        assertThat(run(contextAddArguments.toArray(String[]::new)).code()).isEqualTo(ExitCode.OK);
        writeConfig(1, false, 2);
        writeConfig(2, true);
        writeConfig(3, false, 2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void writeConfig(int node, boolean bootstrap, int... joinTargets) throws IOException {
        StringBuilder text =
                new StringBuilder("raft:\n  enabled: true\n  bootstrap: " + bootstrap + "\n  join_addr: [");
        for (int joinTarget : joinTargets) {
            text.append('"').append(cluster.node(joinTarget).url()).append("/cluster/join\"");
        }
        Path file = home.resolve("host" + node + "/config.yaml");
        Files.writeString(file, text + "]\nstorage:\n  data_dir: " + hosts.data(node) + "\n");
        cluster.node(node).configFile(file.toString());
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).environment("RAFTKVCTL_SSH", hosts.ssh()).run(arguments);
    }

    private void assertRefused(ExitCode code, String reason, String remedy, String... options) {
        List<String> arguments = new ArrayList<>(List.of("restore", "plan", "/none.tar.gz"));
        arguments.addAll(List.of(options));

        CtlRun plan = run(arguments.toArray(String[]::new));

        assertThat(plan.code()).as(plan.err()).isEqualTo(code);
        assertThat(plan.err()).contains(reason, remedy);
    }

    @Test
    void shouldRefuseToLeaveARunningMemberThatTheInventoryLacks() {
        assertThat(run("context", "set", "prod", "--remove-node", "node3").code())
                .isEqualTo(ExitCode.OK);

        assertRefused(ExitCode.REFUSED, "node3 is running, but is not in the inventory", "raftkvctl context sync prod");
    }

    private Path archiveOf(UUID clusterId) throws Exception {
        Path data = home.resolve("source");
        Path archive = home.resolve("archive.tar.gz");
        DataDirectoryFixture.create(data, clusterId, 60, 60);
        new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(DataDirectoryFixture.source(data, 60, 60), archive, BackupProgressListener.NONE);
        return archive;
    }

    /**
     * Confirmation is required only if the other cluster has keys. An empty cluster, such as one that a package has
     * just bootstrapped on new hosts, can be replaced without it.
     */
    @Test
    void shouldRequireClusterIdToOverwriteAnotherCluster() throws Exception {
        String archive = archiveOf(UUID.randomUUID()).toString();
        CtlRun empty = run("restore", "plan", archive);
        run("kv", "put", "a", "1");

        CtlRun run = run("restore", "run", archive, "--yes");

        assertThat(empty.out())
                .contains(DataDirectoryFixture.CLUSTER + "; it has no keys")
                .doesNotContain("--confirm");
        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("to replace this cluster anyway: --confirm " + DataDirectoryFixture.CLUSTER);
        assertThat(hosts.calls()).doesNotContain(" stop ", " start ");
    }

    @Test
    void shouldRestoreAnotherSecuredClustersBackupIntoAnUnsecuredClusterOnlyWithItsOption() throws Exception {
        String archive = securedArchiveOf(UUID.randomUUID());

        CtlRun refused = run("restore", "run", archive, "--yes");

        assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("from a secured cluster", "access enable", "--accept-unsecured");
        assertThat(hosts.calls()).doesNotContain(" stop ", " start ");
        assertThat(run("restore", "plan", archive, "--accept-unsecured").out()).contains("is UNSECURED");
    }

    @Test
    void shouldRestoreAClustersOwnBackupFromWhenItWasSecured() throws Exception {
        CtlRun plan = run("restore", "plan", securedArchiveOf(DataDirectoryFixture.CLUSTER));

        assertThat(plan.code()).as(plan.err()).isEqualTo(ExitCode.OK);
    }

    private String securedArchiveOf(UUID clusterId) throws Exception {
        Path data = home.resolve("source");
        Path archive = home.resolve("secured.tar.gz");
        DataDirectoryFixture.create(data, clusterId, 60, 60);
        Path file = data.resolve("snapshots/snapshot-60").resolve(SnapshotManifest.FILE_NAME);
        SnapshotManifest manifest = SnapshotStore.withoutDigests(new LocalDisk(), data)
                .newest()
                .orElseThrow()
                .manifest();
        SnapshotMember member = new SnapshotMember("node1", "node1:7000", "https://node1:8080", "Voter");
        Files.write(file, SnapshotManifestCodec.encode(manifest.withCluster(clusterId, 1, List.of(member))));
        new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(DataDirectoryFixture.source(data, 60, 60), archive, BackupProgressListener.NONE);
        return archive.toString();
    }

    @Test
    void shouldRequireConfirmationIfTheContextNamesAnotherClusterId() throws Exception {
        String archive = archiveOf(UUID.randomUUID()).toString();
        contextAddArguments.addAll(List.of("--replace", "--cluster-id", DataDirectoryFixture.CLUSTER.toString()));
        assertThat(run(contextAddArguments.toArray(String[]::new)).code()).isEqualTo(ExitCode.OK);

        CtlRun run = run("restore", "run", archive, "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("--confirm " + DataDirectoryFixture.CLUSTER);
    }

    @Test
    void shouldStartBootstrapNodeFirst() throws Exception {
        Path archive = archiveOf(DataDirectoryFixture.CLUSTER);

        CtlRun plan = run("restore", "plan", archive.toString());

        assertThat(plan.code()).as(plan.err()).isEqualTo(ExitCode.OK);
        assertThat(plan.out())
                .contains("stop node2, node1, node3")
                .containsSubsequence("start node2 and bootstrap", "start node1 and join", "start node3 and join");
        assertThat(hosts.calls()).doesNotContain(" stop ", " start ");
    }

    @Test
    void shouldPlanToEnableBootstrapIfTheBootstrapNodeIsLost() throws Exception {
        writeConfig(3, false, 1);
        cluster.node(2).stop();

        CtlRun plan =
                run("restore", "plan", archiveOf(DataDirectoryFixture.CLUSTER).toString(), "--without", "node2");

        assertThat(plan.out())
                .as(plan.err())
                .containsSubsequence("stop node1, node3", "node1: set raft.bootstrap to true", "start node1");
        assertThat(home.resolve("host1/config.yaml")).content().contains("bootstrap: false");
    }

    @Test
    void shouldEnableBootstrapReversibly() throws Exception {
        Path file = home.resolve("host1/config.yaml");
        String before = Files.readString(file);
        Step step = new EnableBootstrapStep(new RemoteFile(Host.local("node1"), file.toString()));

        step.execute(ProgressListener.NONE);
        assertThat(step.isComplete()).isTrue();

        step.undo(ProgressListener.NONE);
        assertThat(file).hasContent(before);
    }

    @Test
    void shouldReportMissingBootstrapOrJoinSettings() throws Exception {
        writeConfig(2, false, 1);
        cluster.node(1).configure("raft.bootstrap", "false", "environment", true);
        assertRefused(ExitCode.REFUSED, "no node is configured to bootstrap", "raft.bootstrap: true");
        writeConfig(2, true);
        writeConfig(1, false);
        assertRefused(
                ExitCode.REFUSED,
                "node1 would be unable to rejoin the cluster",
                "set raft.join_addr: [\"" + cluster.node(2).url() + "\"]");
    }

    @Test
    void shouldAcceptAnUneditableJoinAddressOutsideTheInventoryOnlyIfItResponds() throws Exception {
        String archive = archiveOf(DataDirectoryFixture.CLUSTER).toString();
        try (FakeCluster loadBalancer = FakeCluster.of(1)) {
            cluster.node(1).configure("raft.join_addr", loadBalancer.endpoints(), "flag", true);
            assertThat(run("restore", "plan", archive).code()).isEqualTo(ExitCode.OK);
        }
        assertRefused(ExitCode.REFUSED, "node1 would be unable to rejoin", "set raft.join_addr");
    }

    @Test
    void shouldNotRestoreADirectoryThatItsNodeDoesNotUse() throws Exception {
        Path file = home.resolve("host3/config.yaml");
        Files.writeString(file, Files.readString(file).replace("data_dir: ", "data_dir: /srv"));

        assertRefused(
                ExitCode.REFUSED, "node3 keeps its data in /srv" + hosts.data(3), "--node id=node3,data_dir=/srv");
    }

    @Test
    void shouldSuggestExcludingUnreachableHost() throws Exception {
        cluster.node(3).stop();
        Files.move(home.resolve("host3"), home.resolve("gone"));

        assertRefused(ExitCode.UNREACHABLE, "host3 is unreachable over SSH", "--without node3");
    }

    /** The excluded node would keep running with the old data, and the restored nodes would form a second cluster. */
    @Test
    void shouldRefuseToExcludeRunningMember() {
        assertRefused(
                ExitCode.REFUSED, "node3 is running and has node1 as a member", "include node3", "--without", "node3");
    }

    @Test
    void shouldRequireInventory() {
        CtlRun plan = CtlRun.with(home).endpoints(cluster.endpoints()).run("restore", "plan", "/none.tar.gz");

        assertThat(plan.code()).isEqualTo(ExitCode.USAGE);
        assertThat(plan.err()).contains("has no nodes", "raftkvctl context add");
    }

    @Test
    void shouldNotRestoreARemovedNodeDuringAnOutage() throws Exception {
        // All services are stopped. Only node1's service is disabled, which identifies a removed node.
        hosts.program("bin/systemctl", """
    #!/bin/sh
    echo ActiveState=inactive
    [ "$HOST $1" != "host1 is-enabled" ]
    """);
        for (int node = 1; node <= NODES; node++) {
            cluster.node(node).stop();
        }

        CtlRun plan =
                run("restore", "plan", archiveOf(DataDirectoryFixture.CLUSTER).toString());

        assertThat(plan.out()).as(plan.err()).contains("stop node2, node3", "NOT RESTORED: node1");
    }
}

package io.raftkv.ctl.feature.restore.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.snapshot.SnapshotMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * After {@code recover cluster} has rebuilt a lost cluster on new hosts, {@code recover fence} shuts down the former
 * hosts that return with old data. The rebuilt cluster is in epoch 9, and the lost cluster was in epoch 1.
 */
final class RecoverFenceCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        cluster.node(1).epoch(9);
        cluster.records().caller("alice", Role.ADMIN);
        hosts = FakeHosts.in(home);
        hosts.program("bin/raftkv-agent", "#!/bin/sh\nexit 127\n"); // makes raftkvctl upload its own data mover
        run("context add prod --node id=node1,ssh=host9,sudo=false,http="
                + cluster.node(1).url());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String line) {
        return CtlRun.with(home).environment("RAFTKVCTL_SSH", hosts.ssh()).run(line.split(" ", -1));
    }

    private NodeEntry entry(int host) {
        return new NodeEntry(
                "node" + host,
                "http://127.0.0." + host + ":1",
                Optional.of("host" + host),
                Optional.empty(),
                Optional.of(hosts.data(host)),
                false);
    }

    private void recordFormerHost(int host) {
        cluster.records().put("former-host/host" + host, FormerHost.of(entry(host)));
    }

    private void startFormerHost(int host, UUID clusterId, long epoch) throws IOException {
        recordFormerHost(host);
        hosts.start(host, "active");
        Files.write(
                Files.createDirectories(hosts.data(host).resolve("raft")).resolve("identity"),
                Json.bytes(Map.of("identity", Map.of("cluster_id", clusterId, "epoch", epoch))));
    }

    @Test
    void shouldFindFormerHostsInTheContextAndTheBackup() {
        Context previous = Context.of("prod", List.of(entry(1).http())).withNodes(List.of(entry(1), entry(2)));
        RebuildTarget target =
                new RebuildTarget("prod", Optional.of(previous), Optional.empty(), List.of(entry(2), entry(4)), true);

        List<FormerHost> former = target.formerHosts(List.of(
                new SnapshotMember("node1", "node1:7000", entry(1).http(), "Voter"),
                new SnapshotMember("node3", "node3:7000", "https://kv3:8080", "Voter")));

        assertThat(RebuildTarget.splitBrainRisk("prod", former))
                .endsWith("raftkvctl recover fence host1 kv3 --context prod");
    }

    @Test
    void shouldFenceOnlyTheOldClustersHostsAndReportUnreachableHosts() throws Exception {
        recordFormerHost(1);
        startFormerHost(2, DataDirectoryFixture.CLUSTER, 1);
        startFormerHost(3, DataDirectoryFixture.CLUSTER, 9); // the name is now an alias of the new node
        startFormerHost(4, UUID.randomUUID(), 1);

        CtlRun run = run("recover fence --confirm prod -o json");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("host1 could not be checked").doesNotContain("did not complete");
        assertThat(hosts.calls())
                .containsSubsequence("host2 disable", "host2 stop")
                .doesNotContain("host3", "host4");
        String aside = Json.mapper().readTree(run.out()).at("/set_aside/0").asText();
        assertThat(Path.of(aside.replace("host2:", ""), "raft/identity")).exists();
        assertThat(hosts.data(2).resolve("raft")).doesNotExist();
        assertThat(run("recover fence host2 --confirm prod").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldRequireTheContextNameARecordedHostAndALeader() throws Exception {
        startFormerHost(1, DataDirectoryFixture.CLUSTER, 1);

        assertThat(run("recover fence --dry-run").out()).contains("host1: disable and stop", "rehearsal");
        assertThat(run("recover fence --yes").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(run("recover fence host9 --confirm prod").code()).isEqualTo(ExitCode.NOT_FOUND);
        cluster.leader("");
        assertThat(run("recover fence --confirm prod").code()).isEqualTo(ExitCode.NO_LEADER);
        assertThat(hosts.calls()).isEmpty();
    }

    @Test
    void shouldForgetHostsWithoutChangingThem() throws Exception {
        startFormerHost(1, DataDirectoryFixture.CLUSTER, 1);

        assertThat(run("recover fence --forget --yes").code()).isEqualTo(ExitCode.OK);

        assertThat(run("recover fence --confirm prod").err()).contains("has no record of former hosts");
        assertThat(hosts.calls()).isEmpty();
    }
}

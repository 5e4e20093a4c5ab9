package io.raftkv.ctl.feature.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.cluster.HostRecord;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationRecord;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Two administrators share one cluster, and each has a context file. The cluster stores a record of each node's host,
 * which {@code context publish} writes and {@code context sync} reads.
 */
final class SharedClusterContextTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;

    @BeforeEach
    void createContexts() throws IOException {
        cluster = FakeCluster.of(4);
        cluster.records().caller("alice", Role.ADMIN);
        hosts = FakeHosts.in(home);
        for (String user : List.of("alice", "bob")) {
            succeed(
                    user,
                    "context add prod"
                            + IntStream.rangeClosed(1, 4)
                                    .mapToObj(n -> " --node id=node" + n + ",http="
                                            + cluster.node(n).url() + ",ssh=" + user + "@host" + n)
                                    .collect(Collectors.joining()));
        }
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldWipeARetiredHostOnlyIfItStillHasTheNodesData() throws IOException {
        for (int n = 1; n <= 4; n++) {
            succeed(
                    "alice",
                    "context set --node id=node%d,http=%s,ssh=host%d,data_dir=%s"
                            .formatted(n, cluster.node(n).url(), n, hosts.data(4)));
        }
        hosts.start(4, "inactive");
        Path identity = Files.createDirectory(hosts.data(4).resolve("raft")).resolve("identity");
        String text = "{\"identity\":{\"cluster_id\":\"%s\",\"node_id\":\"node4\"}}";
        succeed("alice", "remove node4 --yes");
        cluster.records()
                .put(
                        "host/node4",
                        Map.of(
                                "address",
                                "host4:7000",
                                "host",
                                "host4",
                                "service",
                                "raftkv",
                                "data_dir",
                                hosts.data(4).toString(),
                                "http",
                                "http://host4:8080",
                                "removed_by",
                                "alice"));
        succeed("alice", "context set --remove-node node4");

        Files.writeString(identity, text.formatted("another"));
        assertThat(run("alice", "remove node4 --wipe --dry-run").err()).contains("there is no member");

        Files.writeString(identity, text.formatted(cluster.clusterId()));
        assertThat(succeed("alice", "remove node4 --wipe --dry-run"))
                .contains("node4: move the data to " + hosts.data(4));
    }

    @Test
    void shouldReportRemovedNodeWithoutRaisingAlarm() throws IOException {
        succeed("alice", "remove node4 --yes");
        assertThat(succeed("bob", "health")).contains("node4 was removed by alice at");
        cluster.node(4).stop();
        hosts.start(4, "inactive");

        assertThat(succeed("bob", "status")).contains("HEALTHY", "node4 was removed by alice at", "context sync prod");
        assertThat(succeed("bob", "remove node3 --dry-run")).contains("context prod is out of date");
        assertThat(succeed("alice", "remove node3 --dry-run")).doesNotContain("out of date");
        succeed("bob", "doctor --fix --yes");
        assertThat(hosts.calls()).doesNotContain("start");

        succeed("bob", "context sync");
        assertThat(succeed("bob", "status")).doesNotContain("node4");
        assertThat(context("bob").endpoints()).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[{'place': {'id': 'node4'}, 'comes_back': true}] | []",
                "[] | [{'id': 'node4', 'place': {'id': 'node4'}}]"
            },
            quoteCharacter = '"')
    void shouldSyncRemovedNodeThatAnUnfinishedOperationNeeds(String arrivals, String departures) throws IOException {
        succeed("alice", "remove node4 --yes");
        succeed("bob", "context sync");
        assertThat(context("bob").node("node4")).isEmpty();

        recordUnfinishedChange("{'arrivals': %s, 'departures': %s, 'remarks': []}".formatted(arrivals, departures));
        assertThat(run("bob", "context sync").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        succeed("bob", "context sync --yes");

        assertThat(succeed("bob", "context sync")).contains("an unfinished operation needs it");
        assertThat(context("bob").node("node4").flatMap(NodeEntry::ssh)).contains("bob@127.0.0.1");
    }

    private void recordUnfinishedChange(String parameters) throws IOException {
        Operation operation = Operation.begin(new JournalRecord.Begun(
                1,
                "9f2c",
                "membership",
                "Change node4",
                "prod",
                "prod",
                null,
                new OperatorIdentity("alice", null, "ops", null),
                "",
                0,
                Json.mapper().readTree(parameters.replace('\'', '"')),
                List.of("remove node4"),
                List.of(),
                null,
                null));
        cluster.records().put("operation/9f2c", OperationRecord.of(operation, cluster.clusterId() + "/1"));
    }

    @Test
    void shouldRecognizeRemovedEndpointWithoutAdminToken() {
        succeed("carol", "context add prod --endpoints " + cluster.endpoints());
        succeed("alice", "remove node4 --yes");
        cluster.node(4).stop();
        cluster.records().caller("carol", Role.READ);

        assertThat(succeed("carol", "health")).contains("node4 was removed at");
        run("carol", "context sync");
        assertThat(context("carol").endpoints()).hasSize(3);
    }

    @Test
    void shouldStillReportNodeThatNeverJoined() throws IOException {
        succeed(
                "bob",
                "context set --node id=node5,http=http://127.0.0.1:"
                        + FreePortFinder.choose(1).get(0));

        assertThat(run("bob", "health").out()).contains("DEGRADED", "NODE_DOWN node5");
    }

    @Test
    void shouldStillReportRemovedNodeThatServesAnEarlierEpoch() {
        succeed("alice", "remove node4 --yes");
        IntStream.rangeClosed(1, 3).forEach(n -> cluster.node(n).epoch(2));

        assertThat(run("bob", "health").out()).contains("MIXED_CLUSTERS");
    }

    @Test
    void shouldConfirmNewHostAndKeepOwnLoginName() {
        succeed("alice", "context set --node id=node4,ssh=ssh://alice@host9:2222,data_dir=/srv/kv");
        succeed("alice", "context publish --yes");
        succeed("bob", "context set --remove-node node4");
        assertThat(run("bob", "node logs node4").err()).contains("raftkvctl context sync prod");

        assertThat(run("bob", "context sync").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(succeed("bob", "context sync --dry-run"))
                .contains("add node4", "recorded by alice")
                .doesNotContain("node3");
        assertThat(context("bob").node("node4")).isEmpty();

        succeed("bob", "context sync --yes");
        assertThat(context("bob").node("node4"))
                .contains(new NodeEntry(
                        "node4",
                        cluster.node(4).url(),
                        Optional.of("ssh://bob@host9:2222"),
                        Optional.empty(),
                        Optional.of(Path.of("/srv/kv")),
                        false));
    }

    @Test
    void shouldConfirmChangedHostUnlessOwnHostsAreKept() {
        succeed("alice", "context publish --yes");
        succeed("bob", "context set --node id=node2,ssh=alias");

        succeed("bob", "context sync --keep-hosts");
        assertThat(run("bob", "context sync").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(context("bob").node("node2").flatMap(NodeEntry::ssh)).contains("alias");
    }

    @Test
    void shouldNotActOnOldHostOfMovedMember() throws IOException {
        Context before = context("bob");
        succeed("alice", "context publish --yes");
        succeed(
                "bob",
                "context set --node id=node2,ssh=bob@host8,http=http://127.0.0.1:"
                        + FreePortFinder.choose(1).get(0));

        assertThat(succeed("bob", "health")).contains("node2 is running, but not reachable at");
        assertThat(run("bob", "replace node2 --yes").err()).contains("may have moved");
        succeed("bob", "context sync --yes");
        assertThat(context("bob").nodes()).isEqualTo(before.nodes());
    }

    @Test
    void shouldNotWipeHostThatAnotherMemberReuses() throws IOException {
        hosts.start(3, "active");
        succeed("alice", "remove node4 --yes");
        cluster.node(4).stop();
        succeed(
                "bob",
                "context set --node id=node4,ssh=host3,data_dir=" + hosts.data(3) + ",http="
                        + cluster.node(3).url());

        assertThat(run("bob", "remove node4 --wipe --yes").err()).contains("now belongs to node3");
        assertThat(hosts.calls()).isEmpty();
    }

    @Test
    void shouldEscapeControlCharactersInRecords() {
        succeed("alice", "remove node4 --yes");
        cluster.records().caller("anonymous", Role.ADMIN);
        cluster.records().put("host/node4", new HostRecord(null, null, null, null, null, "eve\033[1m", null, null));

        assertThat(succeed("bob", "health") + succeed("bob", "node list"))
                .contains("by eve")
                .doesNotContain("\033");
    }

    @ParameterizedTest
    @CsvSource({
        "-v, 22, raftkv, /srv/kv",
        "root@host2, 22, raftkv, /srv/kv",
        "host$2, 22, raftkv, /srv/kv",
        ", 22, raftkv, /srv/kv",
        "host2, 0, raftkv, /srv/kv",
        "host2, 22, other.target, /srv/kv",
        "host2, 22, raftkv, /",
        "host2, 22, raftkv, /srv/..",
        "host2, 22, raftkv, kv"
    })
    void shouldSkipInvalidRecord(String host, int port, String service, String directory) {
        Context before = context("bob");
        cluster.records()
                .put("host/node2", new HostRecord("node2:7000", host, port, service, directory, null, null, null));

        assertThat(run("bob", "context sync --yes").code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(context("bob")).isEqualTo(before);

        succeed("bob", "context publish --yes");
        succeed("bob", "context sync");
    }

    @Test
    void shouldIgnoreRecordThatWasRestoredFromOtherHosts() {
        cluster.records()
                .put("host/node2", new HostRecord("other:7000", "host9", null, "raftkv", "/srv/kv", null, null, null));

        assertThat(succeed("bob", "context sync --yes")).doesNotContain("host9");
    }

    @Test
    void shouldNotSyncWithoutLeader() {
        cluster.leader("");

        assertThat(run("bob", "context sync --yes").code()).isEqualTo(ExitCode.NO_LEADER);
    }

    @Test
    void shouldWarnAboutSingleVoterOnlyAfterRecovery() {
        List.of("node2", "node3", "node4").forEach(id -> succeed("alice", "remove " + id + " --yes"));
        succeed("bob", "doctor --no-hosts");

        cluster.node(1).epoch(2);
        IntStream.rangeClosed(2, 4).forEach(n -> cluster.node(n).stop());
        cluster.records().put("host/node2", new HostRecord(null, null, null, null, null, "alice", 2L, null));

        assertThat(run("bob", "doctor --no-hosts -o name").outLines()).containsExactly("NO_REDUNDANCY");
    }

    @Test
    void shouldReportAMissingCaButNotDifferentCaLocations() {
        succeed("alice", "remove node4 --yes");
        IntStream.rangeClosed(1, 3)
                .forEach(n -> cluster.node(n).configure("tls.ca", "/node" + n + "/ca.pem", "file", false));
        succeed("bob", "doctor --no-hosts");

        cluster.node(2).configure("tls.ca", null, "default", false);
        assertThat(run("bob", "doctor --no-hosts").out()).contains("SETTINGS_DIFFER");
    }

    @Test
    void shouldNotAdviseSettingASecretOnTheCommandLine() {
        succeed("alice", "remove node4 --yes");
        IntStream.rangeClosed(1, 3)
                .forEach(n ->
                        cluster.node(n).configure("auth.jwt_secret_also", n == 1 ? "sha256:12" : null, "file", false));

        assertThat(run("bob", "doctor --no-hosts").out())
                .contains("complete the secret rotation")
                .doesNotContain("--set");
    }

    @Test
    void shouldChangeOnlyTheSpecifiedSettings() {
        Context before = context("bob");
        succeed("bob", "context set --protect --ca /ca.pem --token-file /token --prometheus http://127.0.0.1:1");
        succeed("bob", "context set prod --node id=node2,service=kv");

        Context after = context("bob");
        assertThat(after.isProtected()).isTrue();
        assertThat(after.tls().ca()).contains(Path.of("/ca.pem"));
        assertThat(after.tokenFile()).contains(Path.of("/token"));
        assertThat(after.prometheus()).isPresent();
        assertThat(after.nodes().get(1).service()).contains("kv");

        for (String invalid : List.of("--unset name", "--node id=node9", "--remove-node node1,node2,node3,node4")) {
            assertThat(run("bob", "context set " + invalid).code()).as(invalid).isEqualTo(ExitCode.USAGE);
        }
        succeed("bob", "context set --unset protect,ca,token-file,prometheus --node id=node2,service=");
        assertThat(context("bob")).isEqualTo(before);
    }

    private Context context(String user) {
        return ContextFile.load(home.resolve(user + "/config/raftkvctl/config.yaml"))
                .context("prod")
                .orElseThrow();
    }

    private CtlRun run(String user, String line) {
        return CtlRun.with(home.resolve(user))
                .environment("SUDO_USER", user)
                .environment("RAFTKVCTL_SSH", hosts.ssh())
                .run(line.split(" "));
    }

    private String succeed(String user, String line) {
        CtlRun run = run(user, line);
        assertThat(run.code()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(ExitCode.OK);
        return run.out() + run.err();
    }
}

package io.raftkv.ctl.feature.restore.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the refusals, plans and prompts of {@code recover quorum} against fake agents and hosts. The command never abandons
 * a member that could be started, and names every member that it abandons.
 */
@Tag("slow")
final class RecoverCommandTest {
    private static final String CLUSTER = "7f3a0000-0000-4000-8000-000000000001";

    /** Fakes {@code raftkv-agent offline COMMAND … DIRECTORY} by printing the file COMMAND in that directory. */
    private static final String AGENT = """
            #!/bin/sh
            for directory; do :; done
            echo "$HOST $*" >>"%1$s/calls"
            if [ ! -f "$directory/$2" ]; then
                echo "raftkv-agent: there is no directory $directory" >&2; exit 4
            fi
            cat "$directory/$2"
            ! grep -q DAMAGE "$directory/$2" || exit 11
            """;

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        cluster.leader("");
        hosts = FakeHosts.in(home);
        hosts.program("bin/raftkv-agent", AGENT);
        List<String> add = new ArrayList<>(List.of("context", "add", "prod"));
        for (int i = 1; i <= 3; i++) {
            add.addAll(List.of(
                    "--node",
                    "id=node" + i + ",http=" + cluster.node(i).url() + ",ssh=host" + i + ",data_dir=" + data(i)));
        }
        assertThat(run(add.toArray(String[]::new)).code()).isEqualTo(ExitCode.OK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Path data(int node) {
        return hosts.data(node);
    }

    /** Creates a stopped member on a reachable host. {@code fields} is extra JSON for its offline inspection. */
    private void addSurvivor(int node, long term, long index, String fields) throws IOException {
        cluster.node(node).stop();
        hosts.start(node, "inactive");
        String members = """
                [{"name":"node1","suffrage":"Voter"},{"name":"node2","suffrage":"Voter"},
                 {"name":"node3","suffrage":"Voter"}]""";
        Files.writeString(data(node).resolve("inspect"), """
                {"kind":"NodeReport","cluster_id":"%s","epoch":1,%s"start":"ok","members":%s,
                 "wal":{"last_index":%s,"last_term":%s},"state":{"key_count":57},
                 "snapshots":[{"chosen":true,"index":100,"term":2}]}""".formatted(CLUSTER, fields, members, index, term));
        Files.writeString(data(node).resolve("check"), "{\"findings\":[]}");
    }

    private void addIdentity(int node) throws IOException {
        Files.writeString(
                Files.createDirectories(data(node).resolve("raft")).resolve("identity"),
                "{\"identity\":{\"epoch\":1}}");
    }

    /** Stops the agent. Its host is unreachable, because no fake host was created for it. */
    private void lose(int node) {
        cluster.node(node).stop();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).environment("RAFTKVCTL_SSH", hosts.ssh()).run(arguments);
    }

    @Test
    void shouldShowWhatWouldBeKeptAndLostAndChangeNothing() throws Exception {
        addSurvivor(1, 4, 120, "");
        lose(2);
        lose(3);

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines().get(0)).isEqualTo("PLAN  Recover prod from node1, without node2, node3");
        assertThat(run.out())
                .contains("KEPT: all data on node1, up to index 120 of term 4, keys: 57")
                .contains("entries 101 to 120 may never have been acknowledged")
                .contains("LOST: later writes that only node2, node3 had")
                .contains("node2 is treated as lost: host2 is unreachable over SSH")
                .contains("recover quorum --context prod --lost node2,node3 --accept-data-loss=" + CLUSTER);
        assertThat(run.err()).isEqualTo("DRY RUN: nothing changed\n");
        assertThat(hosts.calls()).doesNotContain(" stop ", " start ", "recover --accept");
    }

    @Test
    void shouldRecoverSupersededSurvivorsOnlyOnRequestAndNeverAdviseARestoreInstead() throws Exception {
        String superseded = "\"fenced\":\"superseded by epoch 9\",\"superseded_by\":9,\"higher_epoch\":9,";
        addSurvivor(1, 4, 120, superseded);
        addSurvivor(2, 4, 125, superseded);
        addSurvivor(3, 4, 130, "\"fenced\":\"an old copy\",\"higher_epoch\":12,");

        CtlRun refused = run("recover", "quorum", "--dry-run");
        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("--keep-epoch 1").doesNotContain("restore");

        CtlRun mistyped = run("recover", "quorum", "--dry-run", "--keep-epoch", "9");
        assertThat(mistyped.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(mistyped.err()).doesNotContain("restore");

        assertThat(run("recover", "quorum", "--dry-run", "--keep-epoch", "1").out())
                .contains("Recover prod from node2", "ABANDONED: every epoch above 1", "node3 is not used")
                .contains("--keep-epoch 1 --accept-data-loss=" + CLUSTER);
        run("recover", "quorum", "--yes", "--keep-epoch", "1", "--accept-data-loss=" + CLUSTER);
        assertThat(hosts.calls()).contains("--abandon-epoch=12");
    }

    @Test
    void shouldRequireLostNodesAndClusterIdAsConfirmation() throws Exception {
        addSurvivor(1, 4, 120, "");
        lose(2);
        lose(3);

        CtlRun silent = run("recover", "quorum", "--yes");
        CtlRun half = run("recover", "quorum", "--yes", "--lost", "node3", "--accept-data-loss=" + CLUSTER);
        CtlRun unaccepted = run("recover", "quorum", "--yes", "--lost", "node2,node3");
        CtlRun mistaken = run("recover", "quorum", "--yes", "--lost", "node2,node3", "--accept-data-loss=abc");

        for (CtlRun run : List.of(silent, half, unaccepted)) {
            assertThat(run.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).endsWith("--lost node2,node3 --accept-data-loss=" + CLUSTER + "\n");
        }
        assertThat(half.err()).contains("you have not confirmed that node2 will never return");
        assertThat(mistaken.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(mistaken.err()).contains("not abc").endsWith("--accept-data-loss=" + CLUSTER + "\n");
        assertThat(hosts.calls()).doesNotContain(" stop ", "recover --accept");
    }

    @Test
    void shouldShowDataLossEvenWhenPreconfirmed() throws Exception {
        addSurvivor(1, 4, 120, "");
        lose(2);
        lose(3);

        // The recovery fails early, because the fakes cannot open a new epoch.
        CtlRun run = run("recover", "quorum", "--yes", "--lost", "node2,node3", "--accept-data-loss=" + CLUSTER);

        assertThat(run.err()).containsSubsequence("Recover prod from node1", "LOST: ", "KEPT: ", "✗ ");
    }

    @Test
    void shouldCheckEveryNamedRepositoryAndReportOnlyAnUnavailableOne() throws Exception {
        addSurvivor(1, 4, 120, "");
        lose(2);
        lose(3);
        for (String name : new String[] {"main", "second"}) {
            run("repo", "init", home.resolve(name).toString(), "--name", name);
        }

        assertThat(run("recover", "quorum", "--dry-run").out()).doesNotContain("UNKNOWN");
        Files.move(home.resolve("second"), home.resolve("unmounted"));
        CtlRun unmounted = run("recover", "quorum", "--dry-run");
        assertThat(unmounted.out()).as(unmounted.err()).contains("UNKNOWN: whether a backup has newer data");
    }

    @Test
    void shouldRollBackIfALostMemberReturnsBeforeTheSurvivorStarts() throws Exception {
        addSurvivor(1, 4, 120, "");
        addSurvivor(2, 4, 130, "");
        Files.writeString(
                Files.createDirectories(data(2).resolve("raft")).resolve("identity"), "{\"identity\":{\"epoch\":1}}");
        Files.move(home.resolve("host2"), home.resolve("off"));
        lose(3);
        Files.writeString(data(1).resolve("recover"), "{}");
        hosts.program("bin/members", AGENT);
        hosts.program("bin/raftkv-agent", """
                #!/bin/sh
                case $* in *--accept-data-loss*) ;; *) exec members "$@" ;; esac
                sed -i 's/"epoch":1/"epoch":2/' %1$s/host1/data/inspect
                mv %1$s/off %1$s/host2
                echo {}
                """);

        CtlRun recovery = run("recover", "quorum", "--lost=node2,node3", "--accept-data-loss=" + CLUSTER, "--yes");

        assertThat(recovery.code()).as(recovery.err()).isEqualTo(ExitCode.ROLLED_BACK);
        assertThat(recovery.err()).contains("node2 is back with its data");
        assertThat(hosts.calls()).contains("--take-back").doesNotContain("host1 start");
    }

    @Test
    void shouldOfferARestoreThatWorksWithoutTheLostHosts() throws Exception {
        Path source = home.resolve("source");
        DataDirectoryFixture.create(source, DataDirectoryFixture.CLUSTER, 60, 60);
        for (int node = 1; node <= 3; node++) {
            cluster.node(node).applied(60);
            cluster.node(node).backupOf(source, 60);
        }
        cluster.leader("node1");
        run("repo", "init", home.resolve("repo").toString(), "--name", "main");
        assertThat(run("backup", "create").code()).isEqualTo(ExitCode.OK);
        addSurvivor(1, 0, 10, "");
        Path inspection = data(1).resolve("inspect");
        Files.writeString(inspection, Files.readString(inspection).replace("\"chosen\":true", "\"chosen\":false"));
        lose(2);
        lose(3);

        String advice = run("recover", "quorum", "--dry-run").out();
        CtlRun plan = run(advice.replaceFirst("(?s).*To restore it instead: raftkvctl ([^;\n]+).*", "$1")
                .split(" ", -1));

        assertThat(plan.code()).as(advice + plan.err()).isEqualTo(ExitCode.OK);
        assertThat(plan.out()).contains("NOT RESTORED: node2, node3");
    }

    @Test
    void shouldDetectThatTheLostMembersAreServingWithALeader() throws Exception {
        addSurvivor(1, 4, 120, "");
        cluster.leader("node2");
        Path contexts = home.resolve("returned.yaml");
        run("context", "add", "returned", "--config", contexts.toString(), "--endpoints", cluster.endpoints());

        try (Invocation invocation =
                new Invocation(null, new GlobalOptions(), Map.of("RAFTKVCTL_CONFIG", contexts.toString()), null)) {
            assertThatThrownBy(() ->
                            new ReturnedMemberCheck(invocation, List.of("node2", "node3")).requireNoQuorum("9f2c"))
                    .hasMessageContaining("with node2 as their leader");
        }
    }

    @Test
    void shouldRefuseWhileLeaderExists() {
        cluster.leader("node1");

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("node1 is the leader of prod", "does not need recovery");
    }

    /** A leader that the operator cannot reach may still serve the other members. */
    @Test
    void shouldRefuseWhenLeaderIsReachableOnlyFromFollowers() throws Exception {
        cluster.leader("node1");
        lose(1);
        for (int node = 2; node <= 3; node++) {
            hosts.start(node, "active");
        }

        CtlRun run = run(
                "recover", "quorum", "--lost", "node1", "--accept-data-loss=" + CLUSTER, "--yes", "--timeout", "1s");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("follow node1, which is unreachable from this machine");
        assertThat(hosts.calls()).doesNotContain(" stop ");
    }

    /** Otherwise, the node would count as a majority of one, and the operator would have to stop it manually. */
    @Test
    void shouldNotTreatNodeWithoutKnownPeersAsMajority() throws Exception {
        hosts.start(1, "active");
        cluster.node(1).startedAgain();
        lose(2);
        lose(3);

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines().get(0)).isEqualTo("PLAN  Recover prod from node1, without node2, node3");
    }

    @Test
    void shouldNotCountARemovedNodeOfAnOutdatedContextAsLost() throws Exception {
        try (AgentClient colleague = AgentClient.of(
                Context.of("prod", List.of(cluster.node(1).url())), Optional.empty(), Duration.ofSeconds(30))) {
            colleague.remove(new RemoveRequest("node3", null));
        }
        hosts.start(1, "active");
        cluster.node(1).replaying(1000, 1003);
        lose(2);
        lose(3);

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.outLines()).as(run.err()).startsWith("PLAN  Recover prod from node1, without node2");
    }

    @Test
    void shouldSuggestStartingNodesWhenMajorityIsIntact() throws Exception {
        addSurvivor(1, 4, 120, "");
        addSurvivor(3, 4, 119, "");
        lose(2);

        CtlRun run = run("recover", "quorum", "--lost", "node2", "--accept-data-loss=" + CLUSTER, "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err())
                .contains("quorum is not permanently lost", "raftkvctl node start node1; raftkvctl node start node3");
        assertThat(hosts.calls()).doesNotContain(" stop ");
    }

    @Test
    void shouldSkipDamagedMemberAndReportResultingDataLoss() throws Exception {
        addSurvivor(1, 4, 120, "");
        addSurvivor(3, 4, 150, "");
        addIdentity(3);
        lose(2);
        Files.writeString(data(3).resolve("check"), """
                {"findings":[{"severity":"DAMAGE","file":"0001.wal","problem":"bad checksum"}]}""");

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .contains("Recover prod from node1, without node2\n")
                .contains("node3 is not used: 0001.wal: bad checksum. It had newer data, up to index 150 of term 4")
                .contains("node3: set its data aside");
        CtlRun named = run("recover", "quorum", "--dry-run", "--use", "node3");
        assertThat(named.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(named.err()).contains("the cluster cannot be recovered from node3: 0001.wal: bad checksum");
    }

    /**
     * If the machines are reverted to snapshots from different times, the agents with older data refuse to start, and
     * systemd keeps restarting them.
     */
    @Test
    void shouldRecoverFromNewestNodeWhenOthersHaveStaleData() throws Exception {
        hosts.start(1, "active");
        cluster.node(1).startedAgain();
        for (int old = 2; old <= 3; old++) {
            addSurvivor(old, 4, 110, "\"fenced\":\"an old copy, reported by node1\",");
            hosts.start(old, "activating");
            addIdentity(old);
        }

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines().get(0)).isEqualTo("PLAN  Recover prod from node1");
        assertThat(run.out())
                .contains("LOST: all writes that node1 does not have")
                .contains("node2 is not used: it is an old copy, reported by node1. It had nothing that node1 lacks")
                .contains("node3: set its data aside")
                .contains("to do this, run: raftkvctl recover quorum --context prod --accept-data-loss=" + CLUSTER);
        CtlRun unconfirmed = run("recover", "quorum", "--yes");
        assertThat(unconfirmed.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(unconfirmed.err()).contains("discard all data that node1 does not have");
    }

    /** An agent that replays a long log does not respond for minutes, and then serves. */
    @Test
    void shouldNotTreatStartingNodesAsLost() throws Exception {
        hosts.program("bin/systemctl", """
                #!/bin/sh
                echo LoadState=loaded; echo ActiveState=activating; echo SubState=start; echo MainPID=42
                """);
        for (int starting = 1; starting <= 2; starting++) {
            hosts.start(starting, "activating");
            cluster.node(starting).stop();
        }
        lose(3);

        CtlRun run = run("recover", "quorum", "--dry-run", "--timeout", "1s");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err())
                .contains("quorum is not permanently lost: node1, node2 have their data", "raftkvctl doctor");
    }

    @Test
    void shouldTreatANodeThatIsWaitingToJoinAsLost() throws Exception {
        addSurvivor(1, 4, 120, "");
        cluster.node(2).stop();
        hosts.start(2, "activating");
        hosts.program("bin/systemctl", """
                #!/bin/sh
                echo LoadState=loaded; echo "ActiveState=$(cat %1$s/$HOST/state)"; echo SubState=start; echo MainPID=42
                """);
        Files.writeString(data(2).resolve("joining"), "");
        lose(3);

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.out()).as(run.err()).contains("--lost node2,node3", "its agent is waiting to join");
    }

    /** Its start would block, because an agent without data cannot join a cluster that has no leader. */
    @Test
    void shouldNotRestartANodeWhoseFilesWereDeletedIfTheRecoveryFails() throws Exception {
        addSurvivor(1, 4, 120, "");
        hosts.start(2, "active");
        cluster.node(2).vote().refuse();
        cluster.node(2).degrade("its files were deleted");
        lose(3);

        // The recovery fails early, because the fakes cannot open a new epoch.
        CtlRun run = run("recover", "quorum", "--yes", "--lost", "node3", "--accept-data-loss=" + CLUSTER);

        assertThat(run.err()).contains("node2 is not used", "✗ node1: ").doesNotContain("you have not confirmed");
        assertThat(hosts.calls()).contains("host2 stop").doesNotContain("host2 start");
    }

    @ParameterizedTest
    @ValueSource(strings = {HealthProblem.FILES_DELETED, HealthProblem.FILES_MISSING})
    void shouldNotStopTheOnlyCopyOfNewerDataWithoutItsOwnConsent(String problem) throws Exception {
        addSurvivor(1, 4, 120, "");
        hosts.start(2, "active");
        cluster.node(2).stopReplicating(problem);
        cluster.node(2).vote().refuse();
        lose(3);
        String consent = "--accept-data-loss=" + CLUSTER;

        CtlRun refused = run("recover", "quorum", "--yes", "--lost", "node3", consent);

        assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("node2 has newer data than node1", "--accept-incomplete");
        assertThat(hosts.calls()).doesNotContain("host2 stop");

        CtlRun accepted = run("recover", "quorum", "--yes", "--lost", "node3", consent, "--accept-incomplete");

        assertThat(accepted.err())
                .contains("stopping its agent destroys its copy")
                .doesNotContain("node2: set its data aside");
        assertThat(hosts.calls()).contains("host2 stop");
    }

    @Test
    void shouldKeepANodeWithDeletedFilesRunningIfTheOtherSurvivorTurnsOutCorrupt() throws Exception {
        hosts.start(1, "active");
        Files.writeString(data(1).resolve("inspect"), """
                {"cluster_id":"%s","epoch":1,"start":"its log is corrupt"}""".formatted(CLUSTER));
        hosts.start(2, "active");
        cluster.node(2).stopReplicating(HealthProblem.FILES_DELETED);
        cluster.node(2).vote().refuse();
        lose(3);

        CtlRun run = run("recover", "quorum", "--yes", "--lost", "node3", "--accept-data-loss=" + CLUSTER);

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DAMAGED);
        assertThat(hosts.calls()).contains("host1 stop").doesNotContain("host2 stop");
    }

    /** These members respond, but will never elect a leader. */
    @Test
    void shouldNotCountRunningFencedNodesTowardQuorum() throws Exception {
        for (int node = 1; node <= 3; node++) {
            hosts.start(node, "active");
            cluster.node(node).startedAgain();
        }
        for (int old = 2; old <= 3; old++) {
            cluster.node(old).applied(900);
            cluster.node(old).vote().refuse();
            cluster.node(old).degrade("it runs on an old copy. Remedy: replace it");
        }

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.outLines().get(0)).isEqualTo("PLAN  Recover prod from node1");
        assertThat(run.out()).contains("node2 is not used: it runs on an old copy. It had nothing that node1 lacks");
    }

    @Test
    void shouldRejectMemberFromSupersededEpoch() throws Exception {
        addSurvivor(1, 4, 120, "\"fenced\":\"superseded by epoch 9, told by node3\",\"superseded_by\":9,");
        lose(2);
        lose(3);

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err())
                .contains("node1 may be outdated", "epoch 9, told by node3", "start a node from that epoch");
    }

    @Test
    void shouldSuggestRestoreWhenNoNodeSurvives() throws Exception {
        lose(1);
        lose(2);
        lose(3);

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("no surviving member has data", "raftkvctl runbook show total-loss");

        hosts.start(2, "inactive");
        run("repo", "init", home.resolve("repo").toString(), "--name", "main");
        assertThat(run("recover", "quorum", "--dry-run").err())
                .contains("raftkvctl restore plan latest --context prod --repo main --without node1,node3;");
    }

    @Test
    void shouldRequireInventory() {
        CtlRun run = CtlRun.with(home).endpoints(cluster.endpoints()).run("recover", "quorum", "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("has no nodes", "raftkvctl context add");
    }

    @Test
    void shouldNotAddARemovedNodeThatStillHasItsData() throws Exception {
        addSurvivor(1, 4, 120, "");
        addSurvivor(3, 3, 110, "");
        lose(2);
        Path inspection = data(1).resolve("inspect");
        Files.writeString(inspection, Files.readString(inspection).replace("node3", "node4"));

        CtlRun run = run("recover", "quorum", "--dry-run");

        assertThat(run.out()).as(run.err()).contains("node3 is not a member").doesNotContain("start node3");
    }
}

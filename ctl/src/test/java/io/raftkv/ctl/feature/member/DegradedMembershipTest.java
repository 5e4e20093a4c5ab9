package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.cluster.HostRecord;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests membership commands and their advice on a cluster that already has a fault. */
final class DegradedMembershipTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;

    @BeforeEach
    void createCluster() throws IOException {
        cluster = FakeCluster.of(4);
        cluster.leader("node2");
        cluster.records().caller("alice", Role.ADMIN);
        hosts = FakeHosts.in(home);
        // A join stops at its connectivity check, before anything is installed.
        hosts.program("bin/timeout", "#!/bin/sh\necho \"$HOST $*\" >>%1$s/calls; exit 124\n");
        Path config = Files.writeString(home.resolve("agent.yaml"), "raft:\n  node_id: template\n");
        StringBuilder add = new StringBuilder("context add prod");
        for (int n = 1; n <= 4; n++) {
            hosts.start(n, "active");
            cluster.node(n).configFile(config.toString());
            add.append(" --node id=node" + n + ",http=" + cluster.node(n).url() + ",ssh=host" + n + ",data_dir="
                    + hosts.data(n));
        }
        run(ExitCode.OK, add.toString());
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {HealthProblem.DISK_STALLED, HealthProblem.NO_LEADER, HealthProblem.OLD_COPY})
    void shouldNeitherUseNorAwaitMemberThatCannotReplicate(String problem) throws IOException {
        cluster.node(1).stopReplicating(problem);
        hosts.program("bin/systemctl", "#!/bin/sh\necho ActiveState=inactive; [ $1 != is-enabled ]\n");

        run(ExitCode.OK, "remove node4 --wipe --yes --timeout 5s");

        assertThat(cluster.node(1).requests()).noneMatch(request -> request.startsWith("POST"));
    }

    @Test
    void shouldRemoveStalledNodeWithoutTouchingItsHost() throws IOException {
        cluster.node(1).stopReplicating(HealthProblem.DISK_STALLED);

        assertThat(run(ExitCode.REFUSED, "replace node1 --yes")).contains("raftkvctl replace node1 NEW_ID HOST");
        assertThat(run(ExitCode.REFUSED, "remove node1 --wipe --yes"))
                .contains("cannot be wiped", "--accept-incomplete");
        assertThat(run(ExitCode.OK, "cluster nodes")).contains("node1");
        assertThat(run(ExitCode.PARTIAL, "remove node1 --wipe --accept-incomplete --yes"))
                .contains("node1 was removed", "ssh host1 systemctl disable --now raftkv");
        assertThat(hosts.calls()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node restart --all", "compact --node node1", "restore run latest", "recover quorum"})
    void shouldRefuseWorkThatAStalledDiskWouldBlock(String command) {
        cluster.leader(command.startsWith("recover") ? "" : "node2");
        cluster.node(1).stopReplicating(HealthProblem.DISK_STALLED);

        assertThat(run(ExitCode.REFUSED, command + " --yes")).contains("node1 has a stalled disk");
    }

    @Test
    void shouldSuspectTheReserveOnlyIfTheDiskIsFarFromFull() {
        cluster.node(1).diskFreeBytes(100L << 20);
        assertThat(CtlRun.with(home).run("status").out())
                .contains("DISK_RESERVE")
                .doesNotContain("lower the reserve");

        cluster.node(1).diskFreeBytes(59_000_000_000L);
        cluster.node(1).diskReserveBytes(512L << 30);
        assertThat(CtlRun.with(home).run("status").out())
                .contains("config apply --node node1 --set storage.reserve=SIZE");
    }

    @Test
    void shouldRefuseRestartOnlyIfTheDiskIsTooFullToStart() {
        cluster.node(1).diskFreeBytes(0);
        assertThat(run(ExitCode.REFUSED, "node restart --all --dry-run")).contains("node1 has a full data disk");

        cluster.node(1).diskFreeBytes(100L << 20);
        run(ExitCode.OK, "node restart --all --dry-run");
    }

    @Test
    void shouldRestartWithoutValidationOnlyANodeThatNeedsARepair() throws IOException {
        hosts.program(
                "bin/cat",
                "#!/bin/sh\ncase $* in *agent.yaml) echo Permission denied >&2; exit 1 ;; esac; exec /bin/cat \"$@\"\n");

        assertThat(run(ExitCode.REFUSED, "node restart node1 --dry-run"))
                .contains("cannot be validated", "raftkvctl node stop node1");

        cluster.node(1).stopReplicating(HealthProblem.NO_LEADER);
        run(ExitCode.OK, "node restart node1 --dry-run");
    }

    @Test
    void shouldStopAnUnresponsiveLeaderDuringAnOperationOnlyIfTheOutageIsAccepted() throws IOException {
        cluster.node(2).stop();
        cluster.lease().heldBy("bob", "restart");
        cluster.lease().reportRemaining(null);

        assertThat(run(ExitCode.LOCKED, "node stop node2 --yes --timeout 1s")).contains("bob", "--accept-outage");
        assertThat(hosts.calls()).doesNotContain(" stop ");

        run(ExitCode.TIMEOUT, "node stop node2 --yes --timeout 1s --accept-outage"); // fakes elect no successor
        assertThat(hosts.calls()).contains("host2 stop ");
    }

    @Test
    void shouldNotReportASettingAsAppliedWhileTheMembersAreUnknown() {
        cluster.leader("");
        cluster.node(1).restartFromFirstSnapshot();
        cluster.node(1).configure("wal.batch_size", "100", "file", false);
        List.of(2, 3, 4).forEach(n -> cluster.node(n).stop());

        assertThat(run(ExitCode.REFUSED, "config apply --unset cache.max_size --yes"))
                .contains("no reachable leader")
                .doesNotContain("skipped");
    }

    @Test
    void shouldDrainNodeThatIsIsolatedFromTheLeader() {
        cluster.node(1).stopReplicating(HealthProblem.NO_LEADER);

        run(ExitCode.OK, "node drain node1 --yes --timeout 5s");
    }

    @Test
    void shouldRepeatRemovalWithUnknownOutcome() {
        cluster.node(1).failNext(ErrorCode.OUTCOME_UNKNOWN);

        run(ExitCode.OK, "remove node2 --yes");
    }

    @Test
    void shouldNotStopVoterThatTheQuorumNeeds() throws IOException {
        cluster.node(1).stopReplicating(HealthProblem.DISK_STALLED);

        assertThat(run(ExitCode.REFUSED, "replace node4 --dry-run"))
                .contains("raftkvctl remove node4\n       then: raftkvctl replace node4\n");
        assertThat(hosts.calls()).isEmpty();
    }

    @Test
    void shouldPlanReplacementWithoutTheOldNode() throws IOException {
        hosts.start(5, "inactive");
        hosts.program("bin/sudo", "#!/bin/sh\nwhile [ \"${1#-}\" != \"$1\" ]; do shift; done; exec \"$@\"\n");

        run(ExitCode.REFUSED, "replace node1 node5 host5 --dry-run");

        assertThat(hosts.calls()).contains("node2 7000").doesNotContain("node1");
        assertThat(cluster.node(1).requests()).doesNotContain("GET /admin/config");
    }

    @Test
    void shouldSuggestCaughtUpNonvoterForFailedVoter() {
        cluster.node(4).nonvoter();
        run(ExitCode.OK, "doctor --no-hosts");
        cluster.node(1).stop();
        cluster.node(4).applied(1);
        assertThat(run(ExitCode.UNHEALTHY, "doctor --no-hosts")).doesNotContain("promote");
        cluster.node(4).applied(1000);

        assertThat(run(ExitCode.UNHEALTHY, "doctor --no-hosts"))
                .contains("raftkvctl remove node1\n          then: raftkvctl promote node4\n");

        run(ExitCode.OK, "remove node1 --yes");
        run(ExitCode.OK, "promote node4 --yes");
        run(ExitCode.OK, "doctor --no-hosts");
    }

    @Test
    void shouldFindLostNodeThatTheInventoryNoLongerLists() throws IOException {
        loseNode4("host4");
        run(ExitCode.OK, "context set --token-file " + Files.writeString(home.resolve("token"), "secret"));
        assertThat(run(ExitCode.UNHEALTHY, "doctor --no-hosts")).contains("FAIL FORMER_MEMBER node4");
        cluster.node(4).stopReplicating(HealthProblem.SUPERSEDED);

        assertThat(run(ExitCode.UNHEALTHY, "doctor --no-hosts"))
                .contains("WARN FORMER_MEMBER node4", "raftkvctl replace node4");
        assertThat(run(ExitCode.REFUSED, "replace node4 --dry-run")).contains("firewall");
        assertThat(cluster.node(4).lastAuthorization()).isNull();

        cluster.node(4).stop();
        run(ExitCode.OK, "doctor --no-hosts");
    }

    /** A rehearsal copy has the production cluster's records, in which a node may since have rejoined. */
    @Test
    void shouldNotStopAgentWhoseDataIsNotObsolete() {
        loseNode4("host4");
        cluster.node(4).epoch(2);

        run(ExitCode.OK, "doctor --no-hosts");
        assertThat(run(ExitCode.REFUSED, "replace node4 --yes")).contains("an agent is already running");
    }

    @Test
    void shouldRecordARemovalThatAnInterruptedCommandDidNotRecord() throws IOException {
        hosts.program("bin/systemctl", "#!/bin/sh\necho ActiveState=inactive; [ $1 != is-enabled ]\n");
        run(ExitCode.OK, "remove node4 --yes");
        cluster.records()
                .put(
                        "host/node4",
                        new HostRecord("127.0.0.1:7004", "host4", null, "raftkv", "/srv/kv", null, null, null));

        run(ExitCode.OK, "remove node4 --wipe --yes");

        cluster.node(4).stopReplicating(HealthProblem.REMOVED);
        assertThat(run(ExitCode.REFUSED, "replace node4 --dry-run")).contains("firewall");
    }

    @Test
    void shouldRecordARemovalBeforeRequestingIt() {
        cluster.leader("node1");

        run(ExitCode.OK, "remove node4 --yes");

        assertThat(String.join(" ", cluster.node(1).requests()))
                .containsSubsequence("PUT /admin/records", "POST /cluster/remove");
    }

    @Test
    void shouldFinishAnAbandonedReplacementButNeverShrinkTheCluster() throws IOException {
        Files.createDirectories(hosts.data(4).resolve("raft"));

        assertThat(run(ExitCode.OK, "replace node1 node4 node4 --yes")).contains("node1 was removed");

        assertThat(hosts.calls()).doesNotContain("stop");
        assertThat(run(ExitCode.REFUSED, "replace node3 node4 node4 --yes"))
                .contains("raftkvctl remove node3")
                .doesNotContain("replace node4");
    }

    @Test
    void shouldRefuseARebuildThatCouldNotFindTheCluster() throws IOException {
        Files.writeString(home.resolve("agent.yaml"), "raft:\n  enabled: true\n  join_addr: 127.0.0.1:1\n");

        assertThat(run(ExitCode.REFUSED, "replace node4 --dry-run"))
                .contains("lists no working member", cluster.node(2).url());
    }

    @Test
    void shouldIgnoreInvalidHostRecord() {
        loseNode4("not a host");

        run(ExitCode.NOT_FOUND, "replace node4 --yes");
    }

    @Test
    void shouldReportThatRestartedVoterAwaitsQuorum() {
        cluster.leader("");
        IntStream.rangeClosed(1, 3).forEach(n -> cluster.node(n).stop());
        cluster.node(4).restartWithoutCommittedMembers();

        assertThat(run(ExitCode.OK, "status"))
                .contains("node4: is waiting for a quorum", "raftkvctl recover quorum --dry-run")
                .doesNotContain("voters 0", "no member");
    }

    @Test
    void shouldNotAdviseRecoveryIfOnlyAFencedNodeWasQueried() {
        cluster.leader("");
        cluster.node(4).restartWithoutCommittedMembers();
        cluster.node(4).stopReplicating(HealthProblem.SUPERSEDED);

        assertThat(run(ExitCode.OK, "status --endpoints " + cluster.node(4).url()))
                .contains("raftkvctl replace node4")
                .doesNotContain("recover quorum");
    }

    /** Simulates a quorum recovery that started epoch 2 without node4, whose agent still runs in epoch 1. */
    private void loseNode4(String host) {
        run(ExitCode.OK, "remove node4 --yes");
        run(ExitCode.OK, "context sync --yes");
        IntStream.rangeClosed(1, 3).forEach(n -> cluster.node(n).epoch(2));
        cluster.records()
                .put(
                        "host/node4",
                        new HostRecord(
                                "node4:7000",
                                host,
                                null,
                                "raftkv",
                                "/srv/kv",
                                "alice",
                                2L,
                                cluster.node(4).url()));
    }

    private String run(ExitCode expected, String line) {
        CtlRun run = CtlRun.with(home).environment("RAFTKVCTL_SSH", hosts.ssh()).run(line.split(" "));
        assertThat(run.code()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(expected);
        return run.out() + run.err();
    }
}

package io.raftkv.ctl.feature.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.FakeHosts;
import io.raftkv.ctl.testing.NoOpStep;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the first remedy of {@code status}, {@code health} and {@code doctor} is safe and useful when several
 * faults coincide. The agents and hosts are fakes.
 */
@Tag("slow")
final class FirstAdviceTest {
    private static final String OPERATION = "9f2c";
    private static final String RESUME = "raftkvctl op resume " + OPERATION;

    @TempDir
    private Path home;

    private FakeCluster cluster;
    private FakeHosts hosts;

    private void createCluster(int size) throws IOException {
        cluster = FakeCluster.of(size);
        cluster.records().caller("alice", Role.ADMIN);
        hosts = FakeHosts.in(home);
        StringBuilder command = new StringBuilder("context add prod");
        for (int n = 1; n <= size; n++) {
            hosts.start(n, "active");
            Files.createDirectory(hosts.data(n).resolve("raft"));
            command.append(inventoryOption(n));
        }
        succeed(command.toString());
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void shouldAdviseOnlyResumingDuringRecovery() throws IOException {
        createCluster(3);
        stop(1, 2, 3);
        interrupt("rebuild", "Rebuild prod", "install");

        assertThat(remedies("doctor")).startsWith(RESUME).containsOnly(RESUME, "finish or abort operation 9f2c first");
        assertThat(remedies("status")).startsWith("raftkvctl doctor");
        run("doctor --fix --yes");
        assertThat(hosts.calls()).doesNotContain(" start ");
    }

    @Test
    void shouldResumeRecoveryAlthoughTheContextListsOnlyLostHosts() throws IOException {
        createCluster(3);
        lose(1, 2, 3);
        assertThat(remedies("doctor").get(0))
                .contains(
                        "permanently lost: raftkvctl recover cluster",
                        "context is outdated",
                        "raftkvctl context set prod --node");

        interrupt("rebuild", "Rebuild prod", "install");
        assertThat(remedies("doctor")).startsWith(RESUME);
    }

    @Test
    void shouldFirstStartOnlyTheNodeThatTheOperationDidNotStop() throws IOException {
        createCluster(5);
        succeed("node drain node2 --yes");
        stop(3);
        interrupt("restart", "Restart prod", "node2: restart", "node3: restart");

        assertThat(run("doctor -o name").outLines()).startsWith("SERVICE_DOWN", "OPERATION_INTERRUPTED");
        run("doctor --fix --yes");
        assertThat(hosts.calls()).contains("host3 start");
        assertThat(cluster.node(2).isDraining()).isTrue();
    }

    @Test
    void shouldRepairAccessBeforeResumingAnOperationThatNoNodeConfirms() throws IOException {
        createCluster(3);
        interrupt("restart", "Restart prod", "node1: restart");
        stop(1, 2, 3);
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            exchange.sendResponseHeaders(401, 0);
            exchange.getResponseBody()
                    .write("{\"error\":\"no token\",\"code\":\"UNAUTHENTICATED\"}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        proxy.start();
        try {
            succeed("context add prod --replace --node id=node2,http=http://127.0.0.1:"
                    + proxy.getAddress().getPort());

            assertThat(run("status").out())
                    .containsSubsequence("NODE_DOWN", "another administrator may have finished it");
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void shouldReportMembersThatRejectAJwtThatAnotherMemberAccepts() throws IOException {
        createCluster(3);
        cluster.node(2)
                .failNext(Collections.nCopies(50, ErrorCode.UNAUTHENTICATED).toArray(ErrorCode[]::new));
        Path jwt = Files.writeString(home.resolve("jwt"), "e30.e30.c2ln");

        assertThat(run("doctor --token-file " + jwt).out())
                .contains("SETTINGS_DIFFER: your token is rejected only by node2,");
    }

    @Test
    void shouldNotAdviseAnInstallationWithoutSsh() throws IOException {
        createCluster(2);
        succeed("context add pods --endpoints " + cluster.endpoints());

        assertThat(run("doctor --context pods").out())
                .contains("Replace a volume")
                .doesNotContain("--install");
    }

    @Test
    void shouldRegainQuorumFirstAndRetryNoCheckIfTheOnlyRunningNodeHasAnOutdatedMemberList() throws IOException {
        createCluster(3);
        cluster.leader("");
        cluster.node(1).restartFromFirstSnapshot();
        guard(2);
        stop(3);
        assertThat(run("status").out()).contains("voters unknown");
        cluster.node(1).failNext(Collections.nCopies(500, ErrorCode.NOT_READY).toArray(ErrorCode[]::new));

        assertThat(remedies("doctor"))
                .noneMatch(remedy -> remedy.contains("replace"))
                .first()
                .asString()
                .endsWith("node start node3");
        assertThat(cluster.node(1).requests())
                .filteredOn(request -> request.endsWith("/admin/config"))
                .hasSizeBetween(1, 2);
    }

    @Test
    void shouldClaimNoFaultToleranceWithoutALeader() throws IOException {
        createCluster(3);
        cluster.leader("");

        assertThat(run("status").out())
                .contains("no quorum is connected", "packet loss")
                .doesNotContain("tolerates");
    }

    @Test
    void shouldOfferALeadershipTransferOnlyIfAQuorumHasDiskSpace() throws IOException {
        createCluster(3);
        cluster.node(1).diskFreeBytes(0);
        assertThat(run("status").out()).contains("raftkvctl leader transfer");

        cluster.node(2).diskFreeBytes(0);
        assertThat(run("status").out()).contains("free disk space").doesNotContain("leader transfer");
    }

    @Test
    void shouldWaitForRunningOperation() throws IOException {
        createCluster(4);
        cluster.lease().heldBy("bob", "restart");
        succeed("doctor");
        stop(2);

        assertThat(remedies("doctor")).allMatch(remedy -> remedy.startsWith("wait "));
        assertThat(run("doctor --fix --yes").code()).isEqualTo(ExitCode.LOCKED);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(longs = 0)
    void shouldNotWaitForALeaseThatHasExpiredOrThatNoLeaderConfirms(Long remainingMillis) throws IOException {
        createCluster(3);
        cluster.lease().heldBy("bob", "restart");
        cluster.lease().reportRemaining(remainingMillis);
        stop(2);

        assertThat(remedies("doctor")).containsOnly("raftkvctl node start node2");
        assertThat(run("doctor --fix --dry-run").out().contains("start the service of node2"))
                .isEqualTo(remainingMillis != null);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldLeaveTheStartToTheOperatorIfNoLeaderCanRuleOutAnOperation(int stopped) throws IOException {
        createCluster(3);
        cluster.leader("");
        stop(IntStream.rangeClosed(1, stopped).toArray());

        CtlRun fix = run("doctor --fix --yes");

        assertThat(hosts.calls()).doesNotContain(" start ");
        assertThat(fix.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(fix.err()).contains("raftkvctl node start node1 && raftkvctl node start node2");
        assertThat(run("doctor").err()).doesNotContain("--fix");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdviseMountingAVolumeAndPutNoDataBeneathIt(boolean inFstab) throws IOException {
        createCluster(3);
        stop(2);
        Files.delete(hosts.data(2).resolve("raft"));
        Path volume = inFstab ? hosts.data(2) : hosts.data(2).getParent();
        Path fstab = hosts.fstab("");
        Path declaration = inFstab
                ? fstab
                : Files.createDirectories(home.resolve("host2/units")).resolve("data.mount");
        Files.writeString(
                declaration, inFstab ? "/dev/vdb " + volume + " ext4 nofail 0 2\n" : "[Mount]\nWhere=" + volume + "\n");
        // The members' names resolve, but their Raft addresses do not exist.
        hosts.program("bin/timeout", "#!/bin/sh\n[ $2 = getent ] || exit 124\n");
        String mount = inFstab ? "mount " + volume : "systemctl start data.mount";

        assertThat(remedies("doctor"))
                .noneMatch(remedy -> remedy.contains("replace"))
                .first()
                .asString()
                .startsWith("ssh host2 " + mount);
        for (String command : List.of("replace node2 --yes", "node start node2")) {
            CtlRun refused = run(command);
            assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.REFUSED);
            assertThat(refused.err()).contains(mount, "if the disk is lost");
        }
        assertThat(hosts.calls()).doesNotContain(" start ", " stop ");

        Files.createDirectory(hosts.data(2).resolve("raft"));
        succeed("node start node2 --dry-run");
        Files.delete(hosts.data(2).resolve("raft"));
        Files.delete(declaration);
        assertThat(remedies("doctor").get(0)).startsWith("raftkvctl replace node2");
    }

    @Test
    void shouldAdviseNoConfigChangeWhileAMemberIsDownOrAChangeIsUnfinished() throws IOException {
        createCluster(3);
        IntStream.rangeClosed(1, 3)
                .forEach(n -> cluster.node(n).configure("cache.max_size", n == 1 ? "5" : "7", "file", false));
        assertThat(remedies("doctor").get(0)).endsWith("--set cache.max_size=7 --node node1");

        lose(3);
        assertThat(remedies("doctor"))
                .containsExactly(
                        "check the node's host and the network; if node3 is permanently lost: raftkvctl replace node3 NEW_ID HOST",
                        "resolve the outage of node3 first");

        interrupt("config", "Change the configuration", "node3: change its configuration");
        assertThat(remedies("doctor"))
                .noneMatch(remedy -> remedy.contains("--set"))
                .first()
                .asString()
                .startsWith("bring back node3; then: " + RESUME
                        + "; if node3 is permanently lost: raftkvctl op abort --as-it-stands 9f2c");
    }

    @Test
    void shouldUpdateTheInventoryBeforeARemedyThatNeedsIt() throws IOException {
        createCluster(3);
        IntStream.rangeClosed(1, 3)
                .forEach(n -> cluster.node(n).configure("cache.max_size", n == 1 ? "5" : "7", "file", false));
        succeed("context set --remove-node node1");

        assertThat(remedies("doctor").get(0)).startsWith("raftkvctl context sync prod; then: ");
    }

    @Test
    void shouldRemoveLostVoterWhoseReplacementHasJoined() throws IOException {
        createCluster(4);
        lose(2);

        assertThat(remedies("doctor"))
                .noneMatch(remedy -> remedy.contains("join"))
                .first()
                .asString()
                .endsWith("raftkvctl remove node2");
    }

    @Test
    void shouldIgnoreRemovedNodeDuringAnOutage() throws IOException {
        createCluster(4);
        succeed("remove node4 --yes");
        succeed("context set" + inventoryOption(4));
        stop(3, 4);
        lose(2);
        cluster.leader("");

        assertThat(run("status").out()).contains("node4 was removed").doesNotContain("NODE_DOWN node4");
        assertThat(remedies("doctor"))
                .noneMatch(remedy -> remedy.contains("node4"))
                .first()
                .asString()
                .endsWith("raftkvctl node start node3");
    }

    @Test
    void shouldPointToDoctorWithoutUsingSshOrAdminRoutes() throws IOException {
        createCluster(3);
        cluster.records().caller("monitor", Role.READ);
        stop(2);

        assertThat(remedies("status").get(0)).startsWith("raftkvctl doctor");
        assertThat(remedies("health").get(0)).startsWith("raftkvctl doctor");
        assertThat(hosts.calls()).isEmpty();
        assertThat(cluster.node(1).requests()).noneMatch(request -> request.matches(".*/admin/(lease|records).*"));
    }

    @Test
    void shouldAdviseManualStepsWithoutSsh() throws IOException {
        createCluster(5);
        succeed("context add pods --endpoints " + cluster.endpoints());
        stop(2);
        cluster.node(3).stopReplicating(HealthProblem.OLD_COPY);

        assertThat(run("doctor --context pods").out())
                .containsSubsequence("try: check the agent's log", "try: rebuild the node manually")
                .doesNotContain("node start");
    }

    @Test
    void shouldShowOneCauseForAStalledDiskAndKeepBothCodesInJson() throws IOException {
        createCluster(3);
        cluster.node(2).stopReplicating(HealthProblem.DISK_STALLED);

        for (String command : List.of("status", "health", "doctor")) {
            assertThat(run(command).out()).containsOnlyOnce("FAIL ").contains("FAIL DISK_STALLED node2");
            assertThat(findings(command).findValuesAsText("code")).containsExactly("DISK_STALLED", "NODE_DEGRADED");
        }
    }

    @Test
    void shouldAdviseARestoreForGuardedHostsOnlyIfTooFewNodesHaveData() throws IOException {
        createCluster(3);
        guard(3);
        assertThat(remedies("doctor")).containsOnly("raftkvctl replace node3");
        run("doctor --fix --yes");
        assertThat(hosts.calls()).doesNotContain(" start ");

        stop(1, 2);
        assertThat(remedies("doctor"))
                .noneMatch(remedy -> remedy.matches(".*(restore|replace|start node3).*"))
                .first()
                .asString()
                .endsWith("raftkvctl node start node1");

        guard(1);
        guard(2);
        assertThat(remedies("doctor")).allMatch(remedy -> remedy.startsWith("raftkvctl restore run latest"));

        lose(2);
        assertThat(remedies("doctor").get(0)).contains("restore run latest --without node2");
    }

    @Test
    void shouldReportRemovedHostOnlyIfItsRebuildWasAbandoned() throws IOException {
        createCluster(3);
        succeed("remove node3 --yes");
        succeed("context set" + inventoryOption(3));
        guard(3);
        assertThat(run("doctor -o name").outLines()).containsExactly("EVEN_VOTERS");

        abandon(MembershipParameters.rebuild("node3"));
        assertThat(remedies("doctor")).containsOnly("raftkvctl replace node3");
    }

    @Test
    void shouldNotReportRemovedHostWhoseRemovalWasAbandoned() throws IOException {
        createCluster(3);
        succeed("remove node3 --yes");
        succeed("context set" + inventoryOption(3));
        guard(3);

        abandon(MembershipParameters.removal("node3"));

        assertThat(run("doctor -o name").outLines()).containsExactly("EVEN_VOTERS");
    }

    private void abandon(Map<String, ?> membershipChange) throws IOException {
        interrupt("membership", "any title", membershipChange, "node3: join");
        try (LockedOperation operation = journals().open(OPERATION, message -> {})) {
            operation.append(new JournalRecord.Ended(OperationOutcome.FAILED, null, System.currentTimeMillis()));
        }
    }

    @Test
    void shouldReplaceTheNodeOfAnotherClusterEvenIfItsEpochIsHigher() throws IOException {
        createCluster(3);
        cluster.node(2).clusterId(UUID.randomUUID().toString());
        cluster.node(2).epoch(1_800_000_000);

        assertThat(remedies("status").get(0)).contains("raftkvctl replace node2");
        cluster.leader("");
        assertThat(run("status").out()).contains("replace node2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"loaded", "not-found"})
    void shouldNeverStartAMemberThatHasLostItsConfigurationOrPackage(String loadState) throws IOException {
        createCluster(3);
        stop(2);
        Files.delete(hosts.data(2).resolve("raft"));
        Files.move(home.resolve("bin/systemctl"), home.resolve("bin/healthy"));
        hosts.program("bin/cmp", "#!/bin/sh\n");
        hosts.program("bin/systemctl", """
    #!/bin/sh
    case "$HOST $*" in
        host2*FragmentPath*) echo /usr/lib/systemd/system/raftkv.service ;;
        host2*) healthy "$@" | sed s/=loaded/=%s/ ;;
        *) healthy "$@" ;;
    esac
    """.formatted(loadState));

        assertThat(remedies("doctor").get(0)).startsWith("raftkvctl replace node2");
        run("doctor --fix --yes");
        assertThat(hosts.calls()).doesNotContain(" start ");
    }

    @Test
    void shouldNotStartTheEmptyStoreOfAReinstalledSingleNodeThatHasBooted() throws IOException {
        createCluster(1);
        succeed("context set --cluster-id " + cluster.clusterId());
        stop(1);
        String identity = "{\"identity\":{\"cluster_id\":\"%s\",\"raft_enabled\":false}}";
        Files.writeString(hosts.data(1).resolve("raft/identity"), identity.formatted(cluster.clusterId()));
        assertThat(remedies("doctor").get(0)).isEqualTo("raftkvctl node start node1");

        Files.writeString(hosts.data(1).resolve("raft/identity"), identity.formatted(UUID.randomUUID()));

        assertThat(remedies("doctor").get(0)).contains("recover from a backup");
        assertThat(run("node start node1 --yes").err()).contains("not that of cluster " + cluster.clusterId());
        run("doctor --fix --yes");
        assertThat(hosts.calls()).doesNotContain(" start ");
    }

    @Test
    void shouldSuspectAnUnmountedVolumeOnlyIfTheDataIsMissing() throws IOException {
        createCluster(3);
        cluster.node(2).stop();
        Files.delete(hosts.data(2).resolve("raft"));
        assertThat(run("doctor").out()).contains("not mounted");

        Files.createDirectory(hosts.data(2).resolve("raft"));
        assertThat(run("doctor").out()).doesNotContain("not mounted");
    }

    @Test
    void shouldAdviseRestoringTheConfigurationFirstIfTheDataIsIntact() throws IOException {
        createCluster(3);
        stop(2);
        hosts.program(
                "bin/journalctl",
                "#!/bin/sh\necho 'agent exiting cause=IDENTITY_CHANGED data_of=node2 file=/x'; echo 'raftkv-agent: refused'\n");

        assertThat(findings("doctor").get(0).required("actions").findValuesAsText("kind"))
                .containsExactly("fix_config", "start");
    }

    @Test
    void shouldChangeNothingAfterAnUnknownExit() throws IOException {
        createCluster(3);
        stop(2);
        hosts.program("bin/journalctl", "#!/bin/sh\necho 'raftkv-agent: cannot start: something new'\n");

        assertThat(run("doctor --fix --yes").out())
                .contains("try: raftkvctl node logs node2")
                .doesNotContain("node start");
        assertThat(hosts.calls()).doesNotContain(" start ");
    }

    @Test
    void shouldSkipARepositoryDirectoryThatThisMachineDoesNotHave() throws IOException {
        createCluster(3);
        succeed("repo init " + home.resolve("repo") + " --name main");
        Files.move(home.resolve("repo"), home.resolve("elsewhere"));

        CtlRun doctor = run("doctor");

        assertThat(doctor.code()).as(doctor.out()).isEqualTo(ExitCode.OK);
        assertThat(doctor.out()).contains("SKIP the repository main").doesNotContain("repo init");
    }

    @Test
    void shouldReportARevokedToken() throws IOException {
        createCluster(1);
        cluster.node(1)
                .failNext(Collections.nCopies(50, ErrorCode.UNAUTHENTICATED).toArray(ErrorCode[]::new));

        assertThat(remedies("doctor --token-file " + Files.writeString(home.resolve("token"), "revoked"))
                        .get(0))
                .startsWith("raftkvctl login");
    }

    @Test
    void shouldStopAnUnresponsiveLeaderOnlyIfTheOthersHaveQuorum() throws IOException {
        createCluster(3);
        cluster.node(1).stop();

        assertThat(run("status").out()).contains("leader node1 unconfirmed");
        succeed("node stop node1 --dry-run");
        cluster.lease().heldBy("bob", "restart");
        assertThat(run("node stop node1 --yes").code()).isEqualTo(ExitCode.LOCKED);
        stop(2);
        assertThat(run("node stop node1 --dry-run").code()).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void shouldNotBlameAnEarlierStopForAFailedStart() throws IOException {
        createCluster(3);
        stop(2);
        String stopped = "#!/bin/sh\necho 'agent stopped reason=\"SIGTERM\"'\n";
        hosts.program("bin/journalctl", stopped);
        assertThat(run("doctor").out()).contains("SIGTERM");

        hosts.program("bin/journalctl", stopped + "echo 'systemd[1]: Starting raftkv.service'");
        assertThat(run("doctor").out()).doesNotContain("SIGTERM");
    }

    @Test
    void shouldAdviseFinishingASecretRotation() throws IOException {
        createCluster(1);
        cluster.node(1).configure("auth.jwt_secret_also", "fingerprint", "environment", false);

        assertThat(remedies("doctor").get(0)).contains("raftkvctl access rotate --finish");
    }

    private String inventoryOption(int n) {
        return " --node id=node" + n + ",http=" + cluster.node(n).url() + ",ssh=host" + n + ",data_dir="
                + hosts.data(n);
    }

    private void stop(int... nodes) throws IOException {
        for (int n : nodes) {
            cluster.node(n).stop();
            hosts.start(n, "inactive");
        }
    }

    /** Stops the nodes and makes their hosts unreachable. */
    private void lose(int... nodes) throws IOException {
        for (int n : nodes) {
            cluster.node(n).stop();
            Files.move(home.resolve("host" + n), home.resolve("lost" + n));
        }
    }

    /** Stops the node and sets the start guard with which a restore keeps it from starting without data. */
    private void guard(int n) throws IOException {
        stop(n);
        NodeEntry entry = new NodeEntry(
                "node" + n, cluster.node(n).url(), Optional.of("host" + n), Optional.empty(), Optional.empty(), false);
        try (HostConnector connector =
                new HostConnector(Map.of(HostConnector.SSH_PROGRAM, hosts.ssh()), node -> Optional.empty())) {
            connector.service(entry).setStartGuard(new StartGuard(StartGuard.Purpose.RESTORE, OPERATION));
        }
    }

    /** Writes the journal of an operation that was interrupted during its first step. */
    private void interrupt(String kind, String title, String... steps) throws IOException {
        interrupt(kind, title, Map.of(), steps);
    }

    private void interrupt(String kind, String title, Map<String, ?> parameters, String... steps) throws IOException {
        Procedure procedure = Procedure.ofContext(
                kind,
                title,
                "prod",
                null,
                parameters,
                Stream.of(steps).<Step>map(NoOpStep::new).toList(),
                List.of());
        try (LockedOperation operation =
                journals().begin(procedure, OPERATION, "prod", OperatorIdentity.of(Map.of()), "test")) {
            operation.append(new JournalRecord.Intended(1, System.currentTimeMillis()));
        }
    }

    private OperationStore journals() {
        return OperationRunner.store(
                Map.of("XDG_STATE_HOME", home.resolve("state").toString()));
    }

    private List<String> remedies(String command) throws IOException {
        return findings(command).findValuesAsText("remedy");
    }

    private JsonNode findings(String command) throws IOException {
        return Json.mapper().readTree(run(command + " -o json").out()).required("findings");
    }

    private void succeed(String line) {
        CtlRun run = run(line);
        assertThat(run.code()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(ExitCode.OK);
    }

    private CtlRun run(String line) {
        return CtlRun.with(home)
                .environment(HostConnector.SSH_PROGRAM, hosts.ssh())
                .environment("XDG_STATE_HOME", home.resolve("state").toString())
                .run(line.split(" "));
    }
}

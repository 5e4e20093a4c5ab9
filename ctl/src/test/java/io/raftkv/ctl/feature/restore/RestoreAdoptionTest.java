package io.raftkv.ctl.feature.restore;

import static io.raftkv.ctl.testing.TwoAdministrators.FIRST;
import static io.raftkv.ctl.testing.TwoAdministrators.ID;
import static io.raftkv.ctl.testing.TwoAdministrators.SECOND;
import static io.raftkv.ctl.testing.TwoAdministrators.recorded;
import static io.raftkv.ctl.testing.TwoAdministrators.takeover;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.cluster.AwaitVotersStep;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ClusterProvisioner;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.cli.OperationRunner;
import io.raftkv.ctl.cli.ProvisioningRequest;
import io.raftkv.ctl.cli.ProvisioningSteps;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.NoOpStep;
import io.raftkv.ctl.testing.SimulatedKind;
import io.raftkv.ctl.testing.TwoAdministrators;
import io.raftkv.ctl.testing.TwoAdministrators.Loss;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests adoption, in which a second administrator finishes a restore or recovery after the workstation that started it
 * is lost. These operations stop the cluster, so their progress is also recorded on the hosts. They move real
 * directories here, but the agents and the installation of new hosts are fakes.
 */
@Tag("slow")
final class RestoreAdoptionTest {
    // The steps of a restore to two nodes. Steps 6 and 7 start node2 and wait for its vote.
    private static final int UNPACK_BACKUP = 1;
    private static final int STOP_NODES = 2;
    private static final int SET_NODE2_ASIDE = 3;
    private static final int INSTALL_ON_NODE1 = 4;
    private static final int START_NODE1 = 5;

    /**
     * Implements the offline commands that the operations use. The last argument is the data directory, and
     * {@code foundings} has one element for each epoch that was bootstrapped in it.
     */
    private static final String AGENT = """
            #!/bin/sh
            for data; do :; done
            case "$*" in
                *" inspect "*) sed 's/^{"identity"://; s/}$//' "$data/raft/identity" ;;
                *" recover "*) echo '{"identity":{"epoch":2,"foundings":[{},{}]}}' | tee "$data/raft/identity" ;;
                *" tokens "*) exit 2 ;;
                *) read -r line; echo '{"state_hash":"%s","key_count":%d}' ;;
            esac
            """;

    @TempDir
    private Path directory;

    private final Map<String, DirectoryService> services = new HashMap<>();
    private final List<RestoreDestination> destinations = new ArrayList<>();
    private Path archive;
    private RestorePointSummary point;

    @BeforeEach
    void createBackup() throws IOException {
        Path source = directory.resolve("source");
        DataDirectoryFixture.create(source, 5, 10);
        archive = directory.resolve("backup.tar.gz");
        try (OutputStream out = Files.newOutputStream(archive)) {
            PreparedBackup.of(new LocalDisk(), DataDirectoryFixture.source(source, 5, 10), Instant.now())
                    .writeTo(out, BackupProgressListener.NONE);
        }
        point = RestorePointSummary.of(new RestorePointSearch(new LocalDisk(), Optional.empty())
                .find(List.of(archive), RestoreTarget.LATEST, BackupProgressListener.NONE));
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve("agent"), AGENT.formatted(point.stateHash(), point.keyCount())),
                PosixFilePermissions.fromString("rwx------"));
    }

    private TwoAdministrators teamWithRunningNodes(Function<Invocation, OperationKind<?>> kind) throws IOException {
        return team(kind, true);
    }

    private TwoAdministrators teamWithEmptyHosts(Function<Invocation, OperationKind<?>> kind) throws IOException {
        return team(kind, false);
    }

    private TwoAdministrators team(Function<Invocation, OperationKind<?>> kind, boolean oldData) throws IOException {
        TwoAdministrators team = new TwoAdministrators(directory, kind);
        team.environment.put("RAFTKV_AGENT", directory.resolve("agent").toString());
        team.manageServices(node -> services.get(node.id()));
        destinations.clear();
        for (NodeEntry node : team.inventory()) {
            Path data = node.dataDirectory();
            services.put(node.id(), new DirectoryService(data));
            if (oldData) {
                services.get(node.id()).runWithOldData();
            }
            int epoch = oldData ? 1 : 0;
            destinations.add(new RestoreDestination(
                    node.id(),
                    data.toString(),
                    oldData ? data + ".backup.20270101-030000" : null,
                    oldData,
                    new HostState(epoch, null, epoch, null)));
        }
        return team;
    }

    private void excludeNode3() {
        destinations.remove(2);
    }

    private RestoreParameters restore(String context) {
        return new RestoreParameters(
                archive.toString(), List.of(), null, point, null, context, destinations, 0, null, null, null, false);
    }

    private RebuildParameters rebuild(String context) {
        return new RebuildParameters(
                restore(context),
                Json.mapper().createObjectNode(),
                null,
                false,
                false,
                List.of(),
                List.of(),
                List.of());
    }

    /**
     * Runs the scenario once for each step. Losses before a step takes effect are not tested, because each run executes
     * hundreds of shell commands.
     */
    private static void forLossAfterEachStep(int steps, ThrowingConsumer<Loss> scenario) {
        assertThat(IntStream.rangeClosed(1, steps).mapToObj(RestoreAdoptionTest::lossAfter))
                .allSatisfy(scenario);
    }

    /** The first workstation is lost after the step has taken effect, but before it is recorded as done. */
    private static Loss lossAfter(int step) {
        return new Loss(step, true);
    }

    private static Loss lossBefore(int step) {
        return new Loss(step, false);
    }

    /** Runs {@code op resume} on a workstation that already has a journal of the operation. */
    private static void resumeFromJournal(TwoAdministrators team, String workstation) {
        team.as(workstation, invocation -> {
            OperationRunner runner = new OperationRunner(invocation);
            try (LockedOperation open = runner.store().open(ID, message -> {})) {
                takeover(invocation).reclaim(open, true);
                runner.resume(new RestoreOperation(invocation), open);
            }
        });
    }

    /** Leaves only the hosts' records, because a real restore makes the cluster's records unavailable. */
    private static void interruptAndClearClusterRecords(TwoAdministrators team, Object parameters, Loss loss) {
        team.interrupt(parameters, loss);
        team.agents.records().all().clear();
    }

    private void assertInNewEpoch() {
        assertThat(services.values())
                .noneMatch(service ->
                        service.status().isDown() || service.startGuard().isPresent());
        destinations.forEach(destination -> assertThat(Path.of(destination.data(), "raft/identity"))
                .content()
                .contains("\"epoch\":2"));
    }

    @Test
    void shouldResumeAnInterruptedRestoreOrRepeatItIfTheBackupWasNotUnpacked() {
        forLossAfterEachStep(7, loss -> {
            try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
                excludeNode3();
                interruptAndClearClusterRecords(team, restore(FIRST), loss);

                if (loss.step() == UNPACK_BACKUP) {
                    // Unpacking is not recorded as done, and a record is not trusted to name the backup file.
                    assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("name its inputs");
                    team.as(SECOND, invocation -> TwoAdministrators.abort(invocation, recorded(invocation)));
                    team.run(SECOND, restore(SECOND), "aaaa");
                } else {
                    team.resumeAsSecond();
                    team.assertFinished(7);
                    assertThat(team.output()).containsSubsequence("PLAN  Resume", "LOST: ");
                }
                assertInNewEpoch();
                assertThat(Path.of(destinations.get(0).data(), "snapshots")).isNotEmptyDirectory();
                destinations.forEach(destination ->
                        assertThat(Path.of(destination.aside(), "old")).exists());
            }
        });
    }

    @Test
    void shouldNotStartAReinstalledHostWhenARestoreIsAborted() throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            interruptAndClearClusterRecords(team, restore(FIRST), lossAfter(STOP_NODES));
            DirectoryService reinstalled = services.get("node2");
            reinstalled.reinstall();

            team.as(SECOND, invocation -> TwoAdministrators.abort(invocation, recorded(invocation)));

            assertThat(services.values())
                    .filteredOn(service -> service.status().isDown())
                    .containsExactly(reinstalled);
            assertThat(reinstalled.startGuard()).isPresent();
        }
    }

    @Test
    void shouldNotStartAReinstalledHostWhenARestoreIsResumed() throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            excludeNode3();
            interruptAndClearClusterRecords(team, restore(FIRST), lossAfter(START_NODE1));
            DirectoryService reinstalled = services.get("node2");
            reinstalled.reinstall();

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("node2 was not started");
            assertThat(reinstalled.status().isDown()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotRestoreAgainToAReinstalledBootstrapNode(int nodes) throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            destinations.subList(nodes, destinations.size()).clear();
            team.interrupt(restore(FIRST), lossAfter(STOP_NODES));
            services.get("node1").reinstall();
            Path staging = destinations.get(0).forOperation(ID).staging();
            Files.move(staging, directory.resolve("lost"));

            assertThatThrownBy(() -> resumeFromJournal(team, FIRST)).hasMessageContaining("node1 was not started");
            assertThat(staging).doesNotExist();
            assertThat(services.get("node1").status().isDown()).isTrue();
        }
    }

    @Test
    void shouldNotStartAReinstalledBootstrapNodeWhoseVolumeKeptTheRestoredData() throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            excludeNode3();
            interruptAndClearClusterRecords(team, restore(FIRST), lossAfter(INSTALL_ON_NODE1));
            services.get("node1").reinstall();

            assertThatThrownBy(team::resumeAsSecond)
                    .hasMessageContaining("node1 was not started")
                    .isInstanceOfSatisfying(
                            CtlException.class,
                            refusal -> assertThat(refusal.remedy().orElseThrow())
                                    .containsSubsequence("--as-it-stands " + ID, "restore run BACKUP --without node1"));
            assertThat(services.get("node1").status().isDown()).isTrue();
        }
    }

    @Test
    void shouldOnlyWarnIfTheFinalBackupHangs() throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            team.run(FIRST, restore(FIRST), ID);
            Files.writeString(directory.resolve("agent"), "#!/bin/sh\nwhile [ -e \"$0\" ]; do sleep 1; done\n");

            team.as(
                    SECOND,
                    invocation -> assertThat(new FinalBackup(invocation, restore(SECOND), recorded(invocation))
                                    .create(Duration.ofMillis(200), gap -> {
                                        throw gap;
                                    }))
                            .isEmpty());

            assertThat(team.output()).contains("the final backup did not finish", "op resume " + ID + " --timeout 1h");
            assertInNewEpoch();
        }
    }

    @Test
    void shouldFinishAQuorumRecoveryAfterEachStep() {
        forLossAfterEachStep(6, loss -> {
            try (TwoAdministrators team = teamWithRunningNodes(RecoverOperation::new)) {
                excludeNode3();
                team.agents.node(1).epoch(DirectoryService.NEW_EPOCH);
                team.agents.node(2).epoch(DirectoryService.NEW_EPOCH);
                team.agents.node(3).stop();
                destinations.forEach(
                        destination -> services.get(destination.node()).stop(Duration.ZERO));
                interruptAndClearClusterRecords(
                        team,
                        new RecoveryParameters(
                                FIRST,
                                point.clusterId(),
                                1,
                                null,
                                new SurvivorPosition(true, 10, "index 10", 9L, null),
                                destinations,
                                List.of(),
                                List.of(),
                                List.of(),
                                null),
                        loss);

                team.resumeAsSecond();

                team.assertFinished(6);
                assertInNewEpoch();
                assertThat(Path.of(destinations.get(0).data(), "old")).exists();
            }
        });
    }

    @Test
    void shouldGiveASurvivingSpareTheRoleOfALostVoterAndNotOfALostNonvoter() throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RecoverOperation::new)) {
            excludeNode3();
            team.agents.node(1).epoch(DirectoryService.NEW_EPOCH);
            team.agents.node(2).epoch(DirectoryService.NEW_EPOCH);
            team.agents.node(3).stop();
            destinations.forEach(destination -> services.get(destination.node()).stop(Duration.ZERO));
            team.as(FIRST, invocation -> new PlacementClient(invocation.client()).setSpare("node2", true));
            SurvivorPosition position = new SurvivorPosition(true, 10, "index 10", 9L, null);

            team.run(
                    FIRST,
                    new RecoveryParameters(
                            FIRST,
                            point.clusterId(),
                            1,
                            null,
                            position,
                            destinations,
                            List.of("reader", "voter"),
                            List.of("voter"),
                            List.of(),
                            null),
                    ID);

            team.as(
                    FIRST,
                    invocation -> assertThat(List.of("node2", "reader", "voter"))
                            .filteredOn(new PlacementClient(invocation.client())::isMarkedAsSpare)
                            .containsExactly("voter"));
        }
    }

    @Test
    void shouldFinishAClusterRecoveryAfterEachStep() {
        forLossAfterEachStep(7, loss -> {
            try (TwoAdministrators team =
                    teamWithEmptyHosts(invocation -> new RebuildOperation(invocation, new InstalledHosts()))) {
                interruptAndClearClusterRecords(team, rebuild(FIRST), loss);

                team.repeatAsSecond(invocation -> new RebuildAdoption(
                        invocation.context(),
                        invocation.cluster(),
                        Optional.of((found, provisioning, check) -> rebuild(SECOND)),
                        false));

                team.assertFinished(7);
                assertInNewEpoch();
                assertThat(Path.of(destinations.get(0).data(), "snapshots")).isNotEmptyDirectory();
            }
        });
    }

    @Test
    void shouldKeepEarlierOutcomesAcrossARestore() throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            try (TwoAdministrators earlier = new TwoAdministrators(
                    directory,
                    invocation -> new SimulatedKind(
                            invocation,
                            operation -> List.of(new AwaitVotersStep("wait", invocation.cluster(), List.of())),
                            Optional.empty()))) {
                earlier.run(FIRST, Map.of(), "aaaa");
                team.agents.records().all().putAll(earlier.agents.records().all());
            }
            interruptAndClearClusterRecords(team, restore(FIRST), lossAfter(SET_NODE2_ASIDE));

            team.resumeAsSecond();

            assertThat(team.agents.records().all()).containsKeys("operation/aaaa", "operation/" + ID);
            team.as(
                    SECOND,
                    invocation -> assertThat(new OperationCatalog(invocation)
                                    .require("aaaa")
                                    .state())
                            .isEqualTo(OperationState.DONE));
        }
    }

    /** Any client of an unsecured cluster can forge the cluster's record, but only root can write a host's record. */
    @Test
    void shouldNotStopNodesForARecordThatOnlyTheClusterHas() throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            team.interrupt(restore(FIRST), lossBefore(STOP_NODES));
            for (RestoreDestination destination : destinations) {
                Files.delete(Path.of(destination.data() + ".operations", ID + ".json"));
            }

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("no reachable host");
            assertThat(services.values()).noneMatch(service -> service.status().isDown());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {FIRST, SECOND})
    void shouldResumeOnlyAfterAnotherMachinesLeaseOnAHostExpires(String resumingWorkstation) throws IOException {
        try (TwoAdministrators team = teamWithRunningNodes(RestoreOperation::new)) {
            interruptAndClearClusterRecords(team, restore(FIRST), lossBefore(SET_NODE2_ASIDE));
            Path lease = Files.writeString(
                    Path.of(destinations.get(2).data() + ".operations", "lease"), ID + " eva@ops1:/home/eva\n");

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("node3 is locked by operation " + ID);
            assertThat(Path.of(destinations.get(1).aside())).doesNotExist();

            team.agents.lease().expire();
            Files.setLastModifiedTime(lease, FileTime.from(Instant.now().minus(HeldLease.TTL.multipliedBy(2))));
            assertThatThrownBy(() -> team.run("third", restore("third"), "aaaa"))
                    .hasMessageContaining("was interrupted");
            resumeFromJournal(team, resumingWorkstation);
            assertInNewEpoch();
        }
    }

    /** Provisions hosts that need no installation. */
    private record InstalledHosts() implements ClusterProvisioner {
        @Override
        public ProvisioningSteps steps(JsonNode parameters, String operation) {
            return new ProvisioningSteps(List.of(), List.of(), List.of(), new NoOpStep("log in"));
        }

        @Override
        public void cleanUp(JsonNode parameters, String operation) {}

        @Override
        public List<NodeEntry> inventory(List<String> hosts, boolean https) {
            throw new UnsupportedOperationException();
        }

        @Override
        public JsonNode prepare(ProvisioningRequest request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public JsonNode adopt(ProvisioningRequest request, JsonNode recorded, RecordCheck check) {
            throw new UnsupportedOperationException();
        }
    }
}

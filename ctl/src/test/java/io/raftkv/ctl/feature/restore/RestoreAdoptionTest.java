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
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ClusterProvisioner;
import io.raftkv.ctl.cli.Invocation;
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
 * A second administrator finishes restores and recoveries from the hosts' records alone. The operations move real
 * directories, but the agents and the installation of new hosts are fakes.
 */
@Tag("slow")
final class RestoreAdoptionTest {
    /** Implements the offline commands that the operations use. The last argument is the data directory. */
    private static final String AGENT = """
            #!/bin/sh
            for data; do :; done
            case "$*" in
                *" inspect "*) sed 's/^{"identity"://; s/}$//' "$data/raft/identity" ;;
                *" recover "*) echo '{"identity":{"epoch":2,"foundings":[{},{}]}}' | tee "$data/raft/identity" ;;
                *) read -r line; echo '{"state_hash":"%s","key_count":%d}' ;;
            esac
            """;

    @TempDir
    private Path directory;

    private final Map<String, DirectoryService> services = new HashMap<>();
    private final List<RestoreDestination> places = new ArrayList<>();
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

    private TwoAdministrators team(Function<Invocation, OperationKind> kind, boolean oldData) throws IOException {
        TwoAdministrators team = new TwoAdministrators(directory, kind);
        team.environment.put("RAFTKV_AGENT", directory.resolve("agent").toString());
        team.manageServices(node -> services.get(node.id()));
        places.clear();
        for (NodeEntry node : team.inventory()) {
            Path data = node.dataDirectory();
            services.put(node.id(), new DirectoryService(data));
            if (oldData) {
                services.get(node.id()).runWithOldData();
            }
            int epoch = oldData ? 1 : 0;
            places.add(new RestoreDestination(
                    node.id(),
                    data.toString(),
                    oldData ? data + ".backup.20270101-030000" : null,
                    oldData,
                    new HostState(epoch, null, epoch, null)));
        }
        return team;
    }

    private RestoreParameters restore(String context) {
        return new RestoreParameters(
                archive.toString(), List.of(), null, point, null, context, places, 0, null, null, null);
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

    /** Omits the losses before a step's effect, because each scenario runs hundreds of shell commands. */
    private static void afterEachStep(int steps, ThrowingConsumer<Loss> scenario) {
        assertThat(IntStream.rangeClosed(1, steps).mapToObj(step -> new Loss(step, true)))
                .allSatisfy(scenario);
    }

    private static void interrupt(TwoAdministrators team, Object parameters, Loss loss) {
        team.interrupt(parameters, loss);
        team.agents.records().all().clear();
    }

    private void assertInNewEpoch() {
        assertThat(services.values())
                .noneMatch(service ->
                        service.status().isDown() || service.startGuard().isPresent());
        places.forEach(place ->
                assertThat(Path.of(place.data(), "raft/identity")).content().contains("\"epoch\":2"));
    }

    @Test
    void shouldFinishARestoreAfterEachStep() {
        afterEachStep(7, loss -> {
            try (TwoAdministrators team = team(RestoreOperation::new, true)) {
                places.remove(2);
                interrupt(team, restore(FIRST), loss);

                if (loss.step() == 1) {
                    assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("name its inputs");
                    team.as(SECOND, invocation -> takeover(invocation).abort(recorded(invocation)));
                    team.run(SECOND, restore(SECOND), "aaaa");
                } else {
                    team.resumeAsSecond();
                    team.assertFinished(7);
                    assertThat(team.output()).containsSubsequence("PLAN  Resume", "LOST: ");
                }
                assertInNewEpoch();
                assertThat(Path.of(places.get(0).data(), "snapshots")).isNotEmptyDirectory();
                places.forEach(
                        place -> assertThat(Path.of(place.aside(), "old")).exists());
            }
        });
    }

    @Test
    void shouldNotStartAReinstalledHostWhenARestoreIsAborted() throws IOException {
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            interrupt(team, restore(FIRST), new Loss(2, true));
            DirectoryService reinstalled = services.get("node2");
            reinstalled.reinstall();

            team.as(SECOND, invocation -> takeover(invocation).abort(recorded(invocation)));

            assertThat(services.values())
                    .filteredOn(service -> service.status().isDown())
                    .containsExactly(reinstalled);
            assertThat(reinstalled.startGuard()).isPresent();
        }
    }

    @Test
    void shouldNotStartAReinstalledHostWhenARestoreIsResumed() throws IOException {
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            places.remove(2);
            interrupt(team, restore(FIRST), new Loss(5, true));
            DirectoryService reinstalled = services.get("node2");
            reinstalled.reinstall();

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("node2 was not started");
            assertThat(reinstalled.status().isDown()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotRestoreAgainToAReinstalledBootstrapNode(int nodes) throws IOException {
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            places.subList(nodes, places.size()).clear();
            team.interrupt(restore(FIRST), new Loss(2, true));
            services.get("node1").reinstall();
            Path staging = places.get(0).forOperation(ID).staging();
            Files.move(staging, directory.resolve("lost"));

            assertThatThrownBy(() -> team.continueAsFirst(false)).hasMessageContaining("node1 was not started");
            assertThat(staging).doesNotExist();
            assertThat(services.get("node1").status().isDown()).isTrue();
        }
    }

    @Test
    void shouldNotStartAReinstalledBootstrapNodeWhoseVolumeKeptTheRestoredData() throws IOException {
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            places.remove(2);
            interrupt(team, restore(FIRST), new Loss(4, true));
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
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            team.run(FIRST, restore(FIRST), ID);
            Files.writeString(directory.resolve("agent"), "#!/bin/sh\nwhile [ -e \"$0\" ]; do sleep 1; done\n");

            team.as(
                    SECOND,
                    invocation -> assertThat(new FinalBackup(invocation, restore(SECOND), recorded(invocation))
                                    .create(Duration.ofMillis(200)))
                            .isEmpty());

            assertThat(team.output()).contains("the final backup did not finish", "op resume " + ID + " --timeout 1h");
            assertInNewEpoch();
        }
    }

    @Test
    void shouldFinishAQuorumRecoveryAfterEachStep() {
        afterEachStep(6, loss -> {
            try (TwoAdministrators team = team(RecoverOperation::new, true)) {
                places.remove(2);
                team.agents.node(1).epoch(DirectoryService.NEW_EPOCH);
                team.agents.node(2).epoch(DirectoryService.NEW_EPOCH);
                team.agents.node(3).stop();
                places.forEach(place -> services.get(place.node()).stop(Duration.ZERO));
                interrupt(
                        team,
                        new RecoveryParameters(
                                FIRST,
                                point.clusterId(),
                                1,
                                null,
                                new SurvivorPosition(true, 10, "index 10", 9L, null),
                                places,
                                List.of(),
                                List.of(),
                                null),
                        loss);

                team.resumeAsSecond();

                team.assertFinished(6);
                assertInNewEpoch();
                assertThat(Path.of(places.get(0).data(), "old")).exists();
            }
        });
    }

    @Test
    void shouldFinishAClusterRecoveryAfterEachStep() {
        afterEachStep(7, loss -> {
            try (TwoAdministrators team =
                    team(invocation -> new RebuildOperation(invocation, new InstalledHosts()), false)) {
                interrupt(team, rebuild(FIRST), loss);

                team.repeatAsSecond(invocation -> new RebuildAdoption(
                        invocation.context(),
                        invocation.cluster(),
                        Optional.of((found, provisioning, check) -> rebuild(SECOND)),
                        false));

                team.assertFinished(7);
                assertInNewEpoch();
                assertThat(Path.of(places.get(0).data(), "snapshots")).isNotEmptyDirectory();
            }
        });
    }

    @Test
    void shouldKeepEarlierOutcomesAcrossARestore() throws IOException {
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            try (TwoAdministrators earlier = new TwoAdministrators(
                    directory,
                    invocation -> new SimulatedKind(
                            invocation,
                            operation -> List.of(new AwaitVotersStep("wait", invocation.cluster(), List.of())),
                            Optional.empty()))) {
                earlier.run(FIRST, Map.of(), "aaaa");
                team.agents.records().all().putAll(earlier.agents.records().all());
            }
            interrupt(team, restore(FIRST), new Loss(3, true));

            team.resumeAsSecond();

            assertThat(team.agents.records().all()).containsKeys("operation/aaaa", "operation/" + ID);
        }
    }

    @Test
    void shouldNotStopNodesForARecordThatOnlyTheClusterHas() throws IOException {
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            team.interrupt(restore(FIRST), new Loss(2, false));
            for (RestoreDestination place : places) {
                Files.delete(Path.of(place.data() + ".operations", ID + ".json"));
            }

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("no reachable host");
            assertThat(services.values()).noneMatch(service -> service.status().isDown());
        }
    }

    @Test
    void shouldExcludeASecondMachineUntilTheHostsLeaseExpires() throws IOException {
        try (TwoAdministrators team = team(RestoreOperation::new, true)) {
            interrupt(team, restore(FIRST), new Loss(3, false));
            Path lease = Files.writeString(
                    Path.of(places.get(2).data() + ".operations", "lease"), ID + " eva@ops1:/home/eva\n");

            assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("node3 is locked by operation " + ID);
            assertThat(Path.of(places.get(1).aside())).doesNotExist();

            team.agents.lease().expire();
            Files.setLastModifiedTime(lease, FileTime.from(Instant.now().minus(HeldLease.TTL.multipliedBy(2))));
            assertThatThrownBy(() -> team.run("third", restore("third"), "aaaa"))
                    .hasMessageContaining("was interrupted");
            team.continueAsFirst(false);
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

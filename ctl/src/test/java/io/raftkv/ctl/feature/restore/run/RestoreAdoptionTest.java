package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.ctl.testing.TwoAdministrators.FIRST;
import static io.raftkv.ctl.testing.TwoAdministrators.ID;
import static io.raftkv.ctl.testing.TwoAdministrators.SECOND;
import static io.raftkv.ctl.testing.TwoAdministrators.recorded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.cluster.AwaitVotersStep;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.testing.SimulatedKind;
import io.raftkv.ctl.testing.TwoAdministrators;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a second administrator can finish or roll back an interrupted restore. */
@Tag("slow")
final class RestoreAdoptionTest extends InterruptedRecoveryFixture {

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
}

package io.raftkv.ctl.feature.restore.quorum;

import static io.raftkv.ctl.testing.TwoAdministrators.FIRST;
import static io.raftkv.ctl.testing.TwoAdministrators.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.cluster.PlacementClient;
import io.raftkv.ctl.feature.restore.run.DirectoryService;
import io.raftkv.ctl.feature.restore.run.InterruptedRecoveryFixture;
import io.raftkv.ctl.testing.TwoAdministrators;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a second administrator can finish an interrupted quorum recovery. */
@Tag("slow")
final class RecoveryAdoptionTest extends InterruptedRecoveryFixture {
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
}

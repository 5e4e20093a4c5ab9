package io.raftkv.ctl.feature.upgrade;

import static io.raftkv.ctl.testing.TwoAdministrators.SECOND;
import static io.raftkv.ctl.testing.TwoAdministrators.forEachLoss;
import static io.raftkv.ctl.testing.TwoAdministrators.recorded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.testing.SimulatedCluster;
import io.raftkv.ctl.testing.SimulatedKind;
import io.raftkv.ctl.testing.SimulatedUpdate;
import io.raftkv.ctl.testing.TwoAdministrators;
import io.raftkv.ctl.testing.TwoAdministrators.Loss;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests adoption, in which a second administrator finishes an upgrade after the workstation that started it is lost.
 * Each of the three steps moves one simulated node from binary "1" to binary "2".
 */
final class UpgradeAdoptionTest {
    @TempDir
    private Path directory;

    private SimulatedCluster cluster;

    private TwoAdministrators interruptUpgrade(Loss loss) throws IOException {
        cluster = SimulatedCluster.calm(1, 3);
        TwoAdministrators team = new TwoAdministrators(
                directory,
                invocation -> new SimulatedKind(
                        invocation,
                        this::steps,
                        Optional.of(new UpgradeAdoption(invocation.context(), cluster, Optional.empty(), List.of()))));
        RollingUpdatePlan plan = SimulatedUpdate.plan();
        team.interrupt(
                new UpgradeParameters(
                        plan,
                        plan.ids().stream()
                                .map(id -> new BinaryReplacement(id, "1", "2", "1.1.0", "1.2.0", "2"))
                                .toList(),
                        null,
                        null),
                loss);
        return team;
    }

    private List<Step> steps(Operation operation) {
        UpgradeParameters parameters = operation.parameters(UpgradeParameters.class);
        return parameters
                .nodes()
                .steps(
                        cluster,
                        new SimulatedUpdate(cluster, node -> parameters.of(node).to()));
    }

    private void repeatCommandAsSecond(TwoAdministrators team) {
        team.repeatAsSecond(invocation -> new UpgradeAdoption(
                invocation.context(),
                cluster,
                Optional.of(new AgentPackage(Path.of("2"), AgentPackage.Kind.DEB)),
                List.of()));
    }

    @Test
    void shouldFinishAfterEachStepAndRestartEachNodeOnce() {
        forEachLoss(3, loss -> {
            try (TwoAdministrators team = interruptUpgrade(loss)) {
                // The record is not trusted to name the package, so the command has to be repeated.
                assertThatThrownBy(team::resumeAsSecond).hasMessageContaining("name its inputs");

                repeatCommandAsSecond(team);

                team.assertFinished(3);
                assertThat(cluster.nodes())
                        .allMatch(node -> node.isUp() && node.program().equals("2") && node.boots() == 2);
                assertThat(cluster.violations).isEmpty();
            }
        });
    }

    @Test
    void shouldRollBackWithoutThePackage() throws IOException {
        try (TwoAdministrators team = interruptUpgrade(new Loss(2, true))) {
            team.as(SECOND, invocation -> TwoAdministrators.abort(invocation, recorded(invocation)));

            assertThat(cluster.nodes())
                    .allMatch(node -> node.isUp() && node.program().equals("1"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "\"to\":\"2\", \"to\":\"3\"",
        "1.2.0, 1.3.0",
        "\"from\":\"1\", \"from\":\"../../tmp/x\"",
        "\"outage_accepted\":false, \"outage_accepted\":true"
    })
    void shouldRefuseAnAlteredRecord(String original, String replacement) throws IOException {
        try (TwoAdministrators team = interruptUpgrade(new Loss(1, false))) {
            team.alterRecord(original, replacement);

            assertThatThrownBy(() -> repeatCommandAsSecond(team)).hasMessageContaining("nothing was changed");
            assertThat(cluster.nodes()).allMatch(node -> node.boots() == 1);
        }
    }
}

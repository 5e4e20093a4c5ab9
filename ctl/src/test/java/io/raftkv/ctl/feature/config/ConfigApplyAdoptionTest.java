package io.raftkv.ctl.feature.config;

import static io.raftkv.ctl.testing.TwoAdministrators.SECOND;
import static io.raftkv.ctl.testing.TwoAdministrators.forEachLoss;
import static io.raftkv.ctl.testing.TwoAdministrators.recorded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.rolling.NodeFile;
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
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A second administrator finishes or rolls back a rolling configuration change after the first one's workstation is
 * lost in a given step. A simulated node's {@code program()} stands for its configuration: "1" is old, and "2" is new.
 */
final class ConfigApplyAdoptionTest {
    @TempDir
    private Path directory;

    private SimulatedCluster cluster;

    private TwoAdministrators interrupted(Loss loss) throws IOException {
        cluster = SimulatedCluster.calm(1, 3);
        TwoAdministrators team = new TwoAdministrators(
                directory,
                invocation -> new SimulatedKind(
                        invocation,
                        this::steps,
                        Optional.of(new ConfigApplyAdoption(
                                invocation.context(), cluster, node -> "/etc/raftkv/config.yaml", Optional.empty()))));
        RollingUpdatePlan plan = SimulatedUpdate.plan();
        team.interrupt(
                new ConfigApplyParameters(
                        plan,
                        List.of(new ConfigEdit("cache.max_size", "2")),
                        plan.ids().stream()
                                .map(id -> new NodeFile(id, "/etc/raftkv/config.yaml", "00"))
                                .toList()),
                loss);
        return team;
    }

    private List<Step> steps(Operation operation) {
        ConfigApplyParameters parameters = operation.parameters(ConfigApplyParameters.class);
        return parameters
                .rolling()
                .steps(
                        cluster,
                        new SimulatedUpdate(
                                cluster,
                                node -> parameters.edits().stream()
                                        .map(ConfigEdit::value)
                                        .collect(Collectors.joining())));
    }

    private void repeat(TwoAdministrators team) {
        team.repeatAsSecond(invocation -> new ConfigApplyAdoption(
                invocation.context(),
                cluster,
                node -> "/etc/raftkv/config.yaml",
                Optional.of(change -> change.describe().equals("set cache.max_size=2"))));
    }

    @Test
    void shouldFinishAfterEachStepAndRestartEachNodeOnce() {
        forEachLoss(3, loss -> {
            try (TwoAdministrators team = interrupted(loss)) {
                assertThatThrownBy(team::resumeAsSecond)
                        .isInstanceOfSatisfying(
                                CtlException.class,
                                refusal -> assertThat(refusal.remedySteps().orElseThrow())
                                        .contains("raftkvctl config apply --set cache.max_size=2\n"));

                repeat(team);

                team.assertFinished(3);
                assertThat(cluster.nodes())
                        .allMatch(node -> node.isUp() && node.program().equals("2") && node.boots() == 2);
                assertThat(cluster.violations).isEmpty();
            }
        });
    }

    @Test
    void shouldRollBackWithoutRepeatingTheCommand() throws IOException {
        try (TwoAdministrators team = interrupted(new Loss(2, true))) {
            team.as(SECOND, invocation -> TwoAdministrators.abort(invocation, recorded(invocation)));

            assertThat(cluster.nodes())
                    .allMatch(node -> node.isUp() && node.program().equals("1"));
        }
    }

    @ParameterizedTest
    @CsvSource({"cache.max_size, auth.enabled", "raftkv/config.yaml, sudoers", "node3, elsewhere"})
    void shouldRefuseAnAlteredRecord(String original, String replacement) throws IOException {
        try (TwoAdministrators team = interrupted(new Loss(1, false))) {
            team.alterRecord(original, replacement);

            assertThatThrownBy(() -> repeat(team)).hasMessageContaining("nothing was changed");
            assertThat(cluster.nodes()).allMatch(node -> node.boots() == 1);
        }
    }
}

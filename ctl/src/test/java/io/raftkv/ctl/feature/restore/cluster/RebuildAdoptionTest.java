package io.raftkv.ctl.feature.restore.cluster;

import static io.raftkv.ctl.testing.TwoAdministrators.FIRST;
import static io.raftkv.ctl.testing.TwoAdministrators.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.cli.ClusterProvisioner;
import io.raftkv.ctl.cli.ProvisioningRequest;
import io.raftkv.ctl.cli.ProvisioningSteps;
import io.raftkv.ctl.feature.restore.run.InterruptedRecoveryFixture;
import io.raftkv.ctl.testing.NoOpStep;
import io.raftkv.ctl.testing.TwoAdministrators;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a second administrator can finish an interrupted cluster recovery. */
@Tag("slow")
final class RebuildAdoptionTest extends InterruptedRecoveryFixture {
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

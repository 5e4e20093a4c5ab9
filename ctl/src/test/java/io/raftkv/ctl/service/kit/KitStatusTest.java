package io.raftkv.ctl.service.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.service.credentials.RotatedSecret;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * A recovery kit is a file with a cluster's credentials and configuration. The cluster stores a record of the newest
 * kit, with the cluster ID, the members and the times of the last credential rotations.
 */
final class KitStatusTest {
    @Test
    void shouldReportAKitAsOutdatedAfterARotationOrAMembershipChange() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1);
                AgentClient client = AgentClient.of(
                        Context.of("prod", List.of(cluster.node(1).url())), Optional.empty(), Duration.ofSeconds(10))) {
            String id = DataDirectoryFixture.CLUSTER.toString();
            cluster.records().caller("monitor", Role.READ);
            assertThat(KitStatus.of(client).state()).isEqualTo(KitState.UNKNOWN);
            cluster.records().caller("alice", Role.ADMIN);
            assertThat(KitStatus.of(client).state()).isEqualTo(KitState.MISSING);
            // A clone inherits the record of its original, which has another cluster ID and does not count.
            cluster.records().put("kit", new KitRecord("the original of a clone", List.of("node1"), Map.of()));
            assertThat(KitStatus.of(client).state()).isEqualTo(KitState.MISSING);

            cluster.records().put("kit", new KitRecord(id, List.of("node1"), Map.of()));
            cluster.records().put("rotation/ca", Map.of());
            assertThat(KitStatus.of(client).description()).contains("older than the rotation of the CA");

            Map<String, Long> rotations = Map.of(
                    "CA",
                    new RotationRecords(client)
                            .lastRotations()
                            .get(RotatedSecret.CA)
                            .toEpochMilli());
            cluster.records().put("kit", new KitRecord(id, List.of("node1"), rotations));
            assertThat(KitStatus.of(client).state()).isEqualTo(KitState.CURRENT);
            cluster.records().put("kit", new KitRecord(id, List.of("node1", "node2"), rotations));
            assertThat(KitStatus.of(client).description()).contains("older than a membership change");
        }
    }
}

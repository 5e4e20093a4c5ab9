package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a drained node gives up leadership and rejects clients until it is undrained. */
@Tag("release-processes")
class DrainIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldDrainLeaderWhileOtherNodesServe() throws IOException {
        cluster.voters(3);
        TestNode drained = cluster.awaitLeader();
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(20);
            TestResponse response = drained.post("/admin/drain", "");
            JsonNode drain = response.json();

            assertThat(response.status()).as(response.toString()).isEqualTo(200);
            assertThat(drain.path("status").asText()).isEqualTo("drained");
            assertThat(drain.path("leader").asText()).isNotEqualTo(drained.id());
            assertThat(drained.put("x", "y").code()).isEqualTo("DRAINING");
            assertThat(drained.get("/keys/x").code()).isEqualTo("DRAINING");
            assertThat(drained.get("/ready").status()).isEqualTo(503);
            assertThat(drained.get("/ready").text()).contains(drained.id() + " is drained");
            assertThat(drained.json("/health").path("status").asText()).isEqualTo("healthy");
            assertThat(drained.json("/stats").path("node").path("draining").asBoolean())
                    .isTrue();
            assertThat(drained.json("/admin/drain").path("status").asText()).isEqualTo("drained");
            writer.awaitMore(50);

            // A drained node gives up leadership again immediately, so only its log shows that it was elected.
            int elections = electionsWon(drained);
            drained.post("/cluster/transfer", "{\"node_id\":\"" + drained.id() + "\"}");
            Await.that(
                    "the drained node is elected", TestCluster.LEADER_WITHIN, () -> electionsWon(drained) > elections);
            Await.that(
                    "leadership leaves a drained node again",
                    TestCluster.LEADER_WITHIN,
                    () -> cluster.awaitLeader() != drained);

            assertThat(drained.post("/admin/undrain", "").status()).isEqualTo(200);
            cluster.awaitReady(drained);
            writer.awaitMore(20);
            writer.close();
            writer.verify(drained);
        }
    }

    private static int electionsWon(TestNode node) {
        return (int) node.logText()
                .lines()
                .filter(line -> line.contains("leader elected"))
                .count();
    }

    @Test
    void shouldDrainSingleNodeWithoutLeadershipTransfer() throws IOException {
        TestNode node = cluster.single();
        JsonNode drain = node.post("/admin/drain", "").json();

        assertThat(drain.path("status").asText()).isEqualTo("drained");
        assertThat(drain.path("leader").asText()).isEqualTo("node1");
        assertThat(node.put("x", "y").code()).isEqualTo("DRAINING");

        assertThat(node.post("/admin/undrain", "").status()).isEqualTo(200);
        assertThat(node.put("x", "y").status()).isEqualTo(201);
    }
}

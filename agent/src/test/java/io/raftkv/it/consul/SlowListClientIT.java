package io.raftkv.it.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.Json;
import io.raftkv.http.RawClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a node while a client has stopped reading in the middle of a list. */
@Tag("weekly-processes")
final class SlowListClientIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String LIST = "/v1/kv/big/?recurse";
    /** The list must exceed the socket buffers. */
    private static final int KEYS = 24;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldFinishASlowListAfterCompactionButAbortItOnStallOrShutdown() throws IOException {
        TestNode node = cluster.single();
        ConsulClient client = fill(node);

        try (RawClient slow = startList(node, LIST)) {
            client.delete("big/9");
            client.expect(200, "POST /admin/compact");
            assertThat(Json.mapper().readTree(slow.chunks()).size()).isEqualTo(KEYS);
        }

        // A blocking query has no idle timeout while it waits.
        try (RawClient stalled = startList(node, LIST + "&index=1")) {
            node.await("the client is disconnected", SOON, () -> node.logText().contains("response interrupted"));
            assertThatThrownBy(stalled::chunks).isInstanceOf(IOException.class);
        }

        try (RawClient stalled = startList(node, LIST)) {
            assertThat(node.terminate()).isZero();
            assertThatThrownBy(stalled::chunks).isInstanceOf(IOException.class);
        }
        assertThat(node.logText()).doesNotContain("\tat ");
    }

    private static ConsulClient fill(TestNode node) {
        ConsulClient client = new ConsulClient(node.httpPort(), "", (request, response) -> {});
        Await.that(
                "the API is enabled",
                SOON,
                () -> client.send("PUT /admin/consul", "").status() == 200);
        IntStream.range(0, KEYS).forEach(i -> client.put("big/" + i, "x".repeat(1 << 20)));
        return client;
    }

    private static RawClient startList(TestNode node, String target) throws IOException {
        RawClient client = RawClient.connect(node.httpPort());
        assertThat(client.get(target).status()).isEqualTo(200);
        return client;
    }
}

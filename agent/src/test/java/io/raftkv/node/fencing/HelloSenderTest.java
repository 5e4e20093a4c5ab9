package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.from;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.node.cluster.HelloFixture;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class HelloSenderTest {
    @Test
    void shouldDeliverAResponseWhileAnotherMemberIsUnreachable() {
        HelloFixture node = new HelloFixture();
        PeerHello response = from("node3").hello();
        node.responsesByUrl.put("http://node3:8080", response);
        CompletableFuture<PeerHello> delivered = new CompletableFuture<>();

        try (HelloSender sender = new HelloSender(
                node.fence.evaluating(node.client()::hello),
                () -> Set.of("http://node2:8080", "http://node3:8080"),
                node.handler::localHello,
                delivered::complete)) {
            sender.start();

            assertThat(delivered).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(response);
        }
    }
}

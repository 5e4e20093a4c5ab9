package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.node.bootstrap.JoinOutcome;
import io.raftkv.node.bootstrap.PeerClient;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.raft.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that a probe reports a missing response as a result, and never fails the join that it serves. */
final class JoinProbeTest {
    private static final String URL = "http://node2:8080";
    private static final PeerHello HELLO = HelloFixture.from("node2").hello();
    private static final VersionResponse VERSION =
            new VersionResponse("2.0", null, null, null, "node2", "c", 1, Map.of(), null, null);

    private final JoinProbe disconnected = new JoinProbe(PeerClient.DISABLED, () -> HELLO);

    @Test
    void shouldReturnAnAgentsResponseIfThereIsOne() {
        JoinProbe probe = probe(CompletableFuture.completedFuture(HELLO));

        assertThat(probe.fetchHello(URL)).contains(HELLO);
        assertThat(probe.fetchVersion(URL)).contains(VERSION);
        assertThat(disconnected.fetchHello(URL)).isEmpty();
        assertThat(disconnected.fetchVersion(URL)).isEmpty();
    }

    @Test
    void shouldStopWaitingAndKeepTheInterruptWhenTheNodeStops() {
        JoinProbe probe = probe(new CompletableFuture<>());
        Thread.currentThread().interrupt();

        Optional<PeerHello> response = probe.fetchHello(URL);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(response).isEmpty();
    }

    @Test
    void shouldDetectWhetherARaftPortIsOpen() throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        try (ServerSocket open = new ServerSocket(0, 1, loopback);
                Socket closed = new Socket()) {
            // A bound socket reserves its port, but accepts no connections.
            closed.bind(new InetSocketAddress(loopback, 0));

            assertThat(disconnected.isListening(new PeerAddress("127.0.0.1", open.getLocalPort())))
                    .isTrue();
            assertThat(disconnected.isListening(new PeerAddress("127.0.0.1", closed.getLocalPort())))
                    .isFalse();
        }
    }

    private static JoinProbe probe(CompletableFuture<PeerHello> response) {
        PeerClient client = new PeerClient() {
            @Override
            public CompletableFuture<PeerHello> hello(String baseUrl, PeerHello localHello) {
                return response;
            }

            @Override
            public CompletableFuture<VersionResponse> version(String baseUrl) {
                return response.thenApply(any -> VERSION);
            }

            @Override
            public CompletableFuture<JoinOutcome> join(String baseUrl, JoinRequest request) {
                throw new AssertionError("not expected");
            }
        };
        return new JoinProbe(client, () -> HELLO);
    }
}

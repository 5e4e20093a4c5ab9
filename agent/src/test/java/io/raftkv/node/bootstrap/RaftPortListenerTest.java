package io.raftkv.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.config.RaftConfig;
import io.raftkv.tls.TestAuthority;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Before it bootstraps, a node listens on its Raft port. A Raft request shows that a cluster still has a member at this
 * address, so the node must not create a second cluster.
 */
class RaftPortListenerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final byte[] TLS_HANDSHAKE_START = {0x16, 3, 3};

    @TempDir
    private Path directory;

    @Test
    void shouldRefuseToBootstrapWhenRaftRequestArrives() throws Exception {
        StartingNode node = bootstrapNodeWithJoinAddress();
        CompletableFuture<Void> caller = sendOnceListening(node, raftRequest());
        assertThatThrownBy(node::start)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("a Raft request for node1:7000 came from 127.0.0.1");
        caller.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDetectTlsAndPlaintextRequestsDuringAccessMigration(boolean byTls) throws Exception {
        TestAuthority authority = TestAuthority.named("watch");
        String certificate = TestAuthority.put(
                        directory.resolve("node.pem"), authority.member().pem())
                .toString();
        StartingNode node = bootstrapNodeWithJoinAddress()
                .with("raft.tls.enabled", "true")
                .with("raft.tls.certificate", certificate)
                .with("raft.tls.key", certificate)
                .with(
                        "raft.tls.ca",
                        TestAuthority.put(directory.resolve("ca.pem"), authority.pem())
                                .toString())
                .with("raft.tls.plain", "used");
        CompletableFuture<Void> caller = sendOnceListening(node, byTls ? TLS_HANDSHAKE_START : raftRequest());
        assertThatThrownBy(node::start).hasMessageContaining("a Raft request for node1:7000 came from 127.0.0.1");
        caller.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldIgnoreNonRaftTraffic() throws Exception {
        RaftConfig raft = bootstrapNodeWithJoinAddress().config().raft();
        try (RaftPortListener listener = RaftPortListener.open(raft.raftAddr(), raft.tls())) {
            deliver(raft, "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(listener.sender()).isEmpty();

            deliver(raft, raftRequest());
            assertThat(listener.sender()).contains("127.0.0.1");
        }
    }

    @Test
    void shouldRecognizeASecuredClusterOnlyByRepeatedHandshakes() throws Exception {
        RaftConfig raft = bootstrapNodeWithJoinAddress().config().raft();
        try (RaftPortListener listener = RaftPortListener.open(raft.raftAddr(), raft.tls())) {
            deliver(raft, TLS_HANDSHAKE_START);
            deliver(raft, TLS_HANDSHAKE_START);
            assertThat(listener.sender()).isEmpty();
            assertThat(listener.isUndecided()).isTrue();

            deliver(raft, TLS_HANDSHAKE_START);
            assertThat(listener.sender()).contains("127.0.0.1");
        }
    }

    /** Returns after the listener has classified the content and closed the connection. */
    private static void deliver(RaftConfig raft, byte[] content) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", raft.raftAddr().port())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(content);
            socket.shutdownOutput();
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    private StartingNode bootstrapNodeWithJoinAddress() throws Exception {
        return new StartingNode(directory.resolve("data"), "node1", "raft.bootstrap=true", "raft.join_addr=node2:8080")
                .with("raft.election_timeout", "1s");
    }

    /** Retries in the background until the port accepts the connection, as a leader would. */
    private static CompletableFuture<Void> sendOnceListening(StartingNode node, byte[] content) {
        int port = node.config().raft().raftAddr().port();
        return CompletableFuture.runAsync(() -> {
            long end = System.nanoTime() + TIMEOUT.toNanos();
            while (System.nanoTime() < end) {
                try (Socket socket = new Socket("127.0.0.1", port)) {
                    socket.getOutputStream().write(content);
                    socket.getOutputStream().flush();
                    socket.setSoTimeout(2000);
                    socket.getInputStream().read();
                    return;
                } catch (IOException notYet) {
                    LockSupport.parkNanos(10_000_000);
                }
            }
        });
    }

    /** Returns the start of a SOFABolt frame: a version 2 request header, followed by the message's class name. */
    private static byte[] raftRequest() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(
                new byte[] {2, 1, 1, 0, 1, 1, 0, 0, 0, 1, 1, 0, 0, 0, 11, (byte) 184, 0, 50, 0, 0, 0, 0, 0, 9});
        bytes.writeBytes("com.alipay.sofa.jraft.rpc.RpcRequests$PingRequest".getBytes(StandardCharsets.US_ASCII));
        return bytes.toByteArray();
    }
}

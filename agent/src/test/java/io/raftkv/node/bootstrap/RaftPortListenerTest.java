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

class RaftPortListenerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void shouldRefuseToBootstrapWhenRaftRequestArrives() throws Exception {
        StartingNode node = founderWithSomebodyToAsk();
        CompletableFuture<Void> caller = call(node, raftRequest());
        assertThatThrownBy(node::start)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("a Raft request for node1:7000 came from 127.0.0.1");
        caller.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDetectTlsAndPlaintextRequestsDuringAccessMigration(boolean byTls) throws Exception {
        TestAuthority authority = TestAuthority.named("watch");
        String own = TestAuthority.put(
                        directory.resolve("node.pem"), authority.member().pem())
                .toString();
        StartingNode node = founderWithSomebodyToAsk()
                .with("raft.tls.enabled", "true")
                .with("raft.tls.certificate", own)
                .with("raft.tls.key", own)
                .with(
                        "raft.tls.ca",
                        TestAuthority.put(directory.resolve("ca.pem"), authority.pem())
                                .toString())
                .with("raft.tls.plain", "used");
        CompletableFuture<Void> caller = call(node, byTls ? new byte[] {0x16, 3, 3} : raftRequest());
        assertThatThrownBy(node::start).hasMessageContaining("a Raft request for node1:7000 came from 127.0.0.1");
        caller.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldIgnoreNonRaftTraffic() throws Exception {
        RaftConfig raft = founderWithSomebodyToAsk().config().raft();
        try (RaftPortListener listener = RaftPortListener.open(raft.raftAddr(), raft.tls())) {
            deliver(raft, "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(listener.sender()).isEmpty();

            deliver(raft, raftRequest());
            assertThat(listener.sender()).contains("127.0.0.1");
        }
    }

    @Test
    void shouldRecognizeASecuredClusterOnlyByRepeatedHandshakes() throws Exception {
        RaftConfig raft = founderWithSomebodyToAsk().config().raft();
        byte[] handshake = {0x16, 3, 3};
        try (RaftPortListener listener = RaftPortListener.open(raft.raftAddr(), raft.tls())) {
            deliver(raft, handshake);
            deliver(raft, handshake);
            assertThat(listener.sender()).isEmpty();
            assertThat(listener.isUndecided()).isTrue();

            deliver(raft, handshake);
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

    private StartingNode founderWithSomebodyToAsk() throws Exception {
        return new StartingNode(directory.resolve("data"), "node1", "raft.bootstrap=true", "raft.join_addr=node2:8080")
                .with("raft.election_timeout", "1s");
    }

    /** Keeps calling until somebody listens, as a leader would. */
    private static CompletableFuture<Void> call(StartingNode node, byte[] content) {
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

    /** The first bytes of what SOFABolt sends: protocol 2, a request, and the class of the message. */
    private static byte[] raftRequest() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(
                new byte[] {2, 1, 1, 0, 1, 1, 0, 0, 0, 1, 1, 0, 0, 0, 11, (byte) 184, 0, 50, 0, 0, 0, 0, 0, 9});
        bytes.writeBytes("com.alipay.sofa.jraft.rpc.RpcRequests$PingRequest".getBytes(StandardCharsets.US_ASCII));
        return bytes.toByteArray();
    }
}

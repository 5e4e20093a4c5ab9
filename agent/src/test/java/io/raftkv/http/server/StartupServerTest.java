package io.raftkv.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.http.RawClient;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.raft.Await;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the temporary server that reports on the HTTP port why a starting node is still waiting. */
final class StartupServerTest {
    /** Fewer connections than the server's accept queue holds. */
    private static final int CALLERS_MAX = 900;

    @TempDir
    private Path directory;

    @Test
    void shouldReportWaitReasonAndServeNothingElse() throws Exception {
        int port = FreePorts.next();
        try (StartupServer server = new StartupServer(config(port), Optional.empty())) {
            assertThatThrownBy(() -> RawClient.connect(port)).isInstanceOf(IOException.class);
            server.reportStatus("joining", "asks node1", false);
            server.reportStatus("joining", "node1 answered 503", false);
            Await.until("the first response", () -> responds(port));
            try (RawClient client = RawClient.connect(port)) {
                for (String probe : new String[] {"/health", "/ready"}) {
                    RawClient.Answer response = client.get(probe);
                    assertThat(response.status()).isEqualTo(503);
                    assertThat(response.text())
                            .contains("\"status\":\"joining\"", "\"node_id\":\"node4\"", "node1 answered 503");
                }
                for (String target : List.of("/v1/kv/a?stale", "http://localhost/v1/kv/a")) {
                    assertThat(client.get(target).status()).isEqualTo(500);
                }
                // The put comes last, because the server may close a connection whose request body it did not read.
                RawClient.Answer response = client.put("/keys/a", "x");
                assertThat(response.status()).isEqualTo(503);
                assertThat(response.text()).contains("\"code\":\"NOT_READY\"", "this node is joining");
            }
        }
        try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(free.isBound()).as("the real server finds the port free").isTrue();
        }
    }

    /** If such a connection stayed open, a script that polls {@code /ready} without a timeout would hang. */
    @Test
    void shouldCloseConnectionsOpenedDuringShutdown() throws Exception {
        int port = FreePorts.next();
        AgentConfig config = config(port);
        for (int round = 0; round < 40; round++) {
            List<Socket> callers = new CopyOnWriteArrayList<>();
            Thread calling;
            try (StartupServer server = new StartupServer(config, Optional.empty())) {
                server.reportStatus("joining", "asks node1", false);
                calling = DaemonThreads.start("calling", () -> connectUntilRefused(port, callers));
                Await.until("some have connected", () -> !callers.isEmpty());
            }
            calling.join();
            for (Socket caller : callers) {
                assertThat(isClosedByServer(caller))
                        .as("a connection of round %s", round)
                        .isTrue();
            }
        }
    }

    private static void connectUntilRefused(int port, List<Socket> callers) {
        try {
            while (callers.size() < CALLERS_MAX) {
                callers.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
        } catch (IOException refused) {
            // The server has stopped.
        }
    }

    private static boolean isClosedByServer(Socket caller) {
        try (caller) {
            caller.setSoTimeout(20_000);
            caller.getOutputStream().write('G');
            return caller.getInputStream().read() < 0;
        } catch (SocketTimeoutException silent) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    private static boolean responds(int port) {
        try (RawClient client = RawClient.connect(port)) {
            return client.get("/health").status() == 503;
        } catch (IOException notYet) {
            return false;
        }
    }

    private AgentConfig config(int port) throws Exception {
        Map<String, String> settings = Map.of(
                "raft.node_id",
                "node4",
                "server.http_addr",
                "127.0.0.1:" + port,
                "storage.data_dir",
                directory.toString());
        return ConfigLoader.load(new ConfigSources(settings, Map.of(), Optional.empty()))
                .config();
    }
}

package io.raftkv.http;

import io.raftkv.command.Command;
import io.raftkv.config.EtcdConfig;
import io.raftkv.config.ListenAddress;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A {@link TestServer} with an etcd port, the revision history and a client. */
final class EtcdTestServer implements AfterEachCallback {
    final TestServer server = new TestServer();
    final int port = FreePorts.next();
    final String address = "127.0.0.1:" + port;
    final EtcdClient client = EtcdClient.connect(address);
    Optional<Path> clientCa = Optional.empty();

    /** Starts the server without waiting for the etcd port. */
    void launch() throws IOException {
        server.etcd = Optional.of(new EtcdConfig(new ListenAddress("127.0.0.1", port), "http://" + address, clientCa));
        server.transactions.apply(new Command.EnableHistory(3_600_000, 1 << 30, 0));
        server.kv.views = server.transactions;
        server.kv.revision = server.transactions.header().revision();
        server.kv.historyFloor = Optional.of(server.kv.revision);
        server.start();
    }

    void start() throws IOException {
        launch();
        Await.that(this::isReady);
    }

    boolean isReady() {
        try (RawClient http = server.client()) {
            return http.get("/ready").status() == 200;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean acceptsConnections() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        client.close();
        server.close();
    }
}

package io.raftkv.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contracts against etcd, to show that they describe its behavior. {@code -Draftkv.etcd} selects the binary. */
@Tag("release-programs")
final class ReferenceEtcdIT implements RpcContract {
    private static Process etcd;
    private static EtcdClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        String binary = System.getProperty("raftkv.etcd", System.getProperty("user.home") + "/.cache/raftkv/etcd/etcd");
        assertThat(Path.of(binary)).as("etcd; see .github/DEVELOPMENT.md").isExecutable();
        String address = "127.0.0.1:" + FreePorts.next();
        String peer = "http://127.0.0.1:" + FreePorts.next();
        Path log = Path.of("target/reference-etcd.log").toAbsolutePath();
        client = EtcdClient.connect(address);
        etcd = new ProcessBuilder(
                        binary,
                        "--data-dir=" + directory,
                        "--listen-client-urls=http://" + address,
                        "--advertise-client-urls=http://" + address,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Await.until("etcd accepts writes, see " + log, client.timeout(), () -> client.put("ready", ""));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (etcd != null) {
            client.close();
            etcd.destroyForcibly().waitFor();
        }
    }

    @Override
    public EtcdClient client() {
        return client;
    }

    /** Always uses HTTP/1.1, because etcd without TLS treats every HTTP/2 connection as gRPC. */
    @Override
    public GatewayClient gateway(HttpClient.Version version) {
        return new GatewayClient(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                "http://" + client.channel().authority(),
                null);
    }
}

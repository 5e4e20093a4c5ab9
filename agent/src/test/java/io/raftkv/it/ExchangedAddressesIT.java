package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.HealthProblem;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two members restart with each other's IP addresses. Each agent resolves names from its own hosts file. */
@Tag("weekly-processes")
final class ExchangedAddressesIT {
    private static final Duration SERVING_WITHIN = Duration.ofSeconds(30);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final int httpPort = FreePorts.next();
    private final int raftPort = FreePorts.next();
    private final Map<TestNode, String> addresses = new LinkedHashMap<>();
    private String scheme;

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void shouldReportOutdatedAddressesAndServeOnceTheNamesResolve(String protocol) throws IOException {
        scheme = protocol;
        List<TestNode> nodes = startCluster();
        TestNode first = nodes.get(0);
        TestNode second = nodes.get(1);
        TestNode third = nodes.get(2);

        first.kill9();
        second.kill9();
        // Swap the two addresses. The third node's hosts file still has the old ones.
        addresses.put(first, addresses.put(second, addresses.get(first)));
        launch(first);
        launch(second);

        // The third node receives heartbeats, but each of its own connections leads to the wrong member.
        third.await(
                "reports that it cannot serve reads",
                TestCluster.LEADER_WITHIN,
                () -> get(third, "/health").text().contains(HealthProblem.READS_FAILING));
        assertThat(get(third, "/ready").status()).isEqualTo(503);
        assertThat(put(third).status()).isGreaterThanOrEqualTo(500);

        updateDns(third);
        Await.that("all nodes serve writes and reads", SERVING_WITHIN, this::allServe);
    }

    private List<TestNode> startCluster() throws IOException {
        if (scheme.equals("https")) {
            createSharedCertificate();
        }
        for (int i = 1; i <= 3; i++) {
            String name = "node" + i;
            TestNode node = cluster.newNode(name)
                    .set("server.advertise_http", scheme + "://" + name + ":" + httpPort)
                    .set("raft.advertise_addr", name + ":" + raftPort)
                    .set("raft.bootstrap", Boolean.toString(i == 1))
                    .set("raft.join_addr", i == 1 ? null : scheme + "://node1:" + httpPort)
                    .setEnvironment("JAVA_OPTS", TestNode.JAVA_OPTS + " -Djdk.net.hosts.file=" + file(name + ".hosts"));
            addresses.put(node, "127.0.0.1" + i);
        }
        for (TestNode node : cluster.nodes()) {
            launch(node);
        }
        Await.that("the cluster has formed", TestCluster.LEADER_WITHIN, this::allServe);
        return cluster.nodes();
    }

    /** With one certificate for all nodes, a TLS handshake with the wrong member succeeds. */
    private void createSharedCertificate() throws IOException {
        cluster.shell("""
                openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.pem -days 2 -subj /CN=test
                openssl req -newkey rsa:2048 -nodes -keyout node.key -out node.csr -subj /CN=node
                echo subjectAltName=DNS:node1,DNS:node2,DNS:node3,IP:127.0.0.11,IP:127.0.0.12,IP:127.0.0.13 >names
                openssl x509 -req -in node.csr -CA ca.pem -CAkey ca.key -CAcreateserial -extfile names -days 90 -out node.pem
                """);
        Http.trust(file("ca.pem"));
        for (String section : List.of("tls", "raft.tls")) {
            cluster.configureNewNodes(node -> node.set(section + ".enabled", "true")
                    .set(section + ".certificate", file("node.pem").toString())
                    .set(section + ".key", file("node.key").toString())
                    .set(section + ".ca", file("ca.pem").toString())
                    .set(section + ".client_auth", Boolean.toString(section.equals("raft.tls"))));
        }
    }

    private void launch(TestNode node) throws IOException {
        updateDns(node);
        node.set("server.http_addr", addresses.get(node) + ":" + httpPort)
                .set("raft.raft_addr", addresses.get(node) + ":" + raftPort)
                .launch();
    }

    private void updateDns(TestNode node) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost " + cluster.shell("uname -n") + "\n");
        addresses.forEach((member, address) -> hosts.append(address + " " + member.id() + "\n"));
        Files.move(Files.writeString(file("hosts"), hosts), file(node.id() + ".hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Writes first, so that a connection to the wrong member never reaches its idle timeout. */
    private boolean allServe() throws IOException {
        for (TestNode node : cluster.nodes()) {
            if (put(node).status() >= 300
                    || !get(node, "/keys/writer").text().equals(node.id())
                    || get(node, "/ready").status() != 200
                    || !get(node, "/health").json().path("status").asText().equals("healthy")) {
                return false;
            }
        }
        return true;
    }

    private TestResponse get(TestNode node, String path) throws IOException {
        return Http.send("GET", url(node, path), null);
    }

    private TestResponse put(TestNode node) throws IOException {
        return Http.send("PUT", url(node, "/keys/writer"), node.id().getBytes(StandardCharsets.UTF_8));
    }

    private String url(TestNode node, String path) {
        return scheme + "://" + addresses.get(node) + ":" + httpPort + path;
    }

    private Path file(String name) {
        return cluster.home().resolve(name).toAbsolutePath();
    }
}

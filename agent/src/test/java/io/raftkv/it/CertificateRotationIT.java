package io.raftkv.it;

import static io.raftkv.tls.TestAuthority.MEMBER;
import static io.raftkv.tls.TestAuthority.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.released.ReleasedAgent;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.PortTlsFiles;
import io.raftkv.tls.TestAuthority;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Rotates the certificates of a cluster that uses TLS on both ports. One member initially runs the latest release. */
@Tag("weekly-processes")
class CertificateRotationIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int GARBAGE_FRAMES = 1000;
    /** The transport's heartbeat, an empty request to which a node responds on any connection that it has accepted. */
    private static final byte[] HEARTBEAT = {1, 1, 0, 0, 1, 0, 0, 0, 7, 1, 0, 0, 16, 0, 0, 0, 0, 0, 0, 0, 0, 0};

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final TestAuthority firstCa = TestAuthority.named("first");
    private final TestAuthority secondCa = TestAuthority.named("second");
    private final AtomicInteger written = new AtomicInteger();
    private Path caBundle;

    @Test
    void shouldRotateCertificatesUnderLoadAndRejectUntrustedPeers() throws Exception {
        caBundle = put(cluster.home().toAbsolutePath().resolve("both.pem"), firstCa.pem() + secondCa.pem());
        Http.trust(caBundle);
        TestNode node1 = withTls(cluster.newNode("node1").set("raft.bootstrap", "true"));
        TestNode node2 = withTls(cluster.joining("node2", node1));
        TestNode node3 = withTls(cluster.joining("node3", node1))
                .running(ReleasedAgent.latest().program());
        List.of(node1, node2).forEach(node -> node.set("raft.tls.peer_name", MEMBER));
        cluster.startTogether();

        shouldLeadAndFollowTheReleasedVersion(node3, node1);
        shouldRejectUntrustedPeers(node1);

        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Void> writes = new FutureTask<>(() -> write(node2, done));
        DaemonThreads.start("writes", writes);
        try {
            shouldKeepTheOldFilesWhileNewOnesAreUnusable(node1);
            shouldRotateToNewCa(List.of(node1, node2, node3), writes);
        } finally {
            done.set(true);
        }
        writes.get();

        shouldUseNewCertificatesForOutgoingConnections(node1, node2, node3);
    }

    private void shouldLeadAndFollowTheReleasedVersion(TestNode released, TestNode currentVersion) throws IOException {
        for (TestNode leader : List.of(released, currentVersion)) {
            makeLeader(leader);
            assertThat(leader.put("by-" + leader.id(), "1").status()).isEqualTo(201);
            for (TestNode node : cluster.nodes()) {
                assertThat(node.getServed("/keys/by-" + leader.id()).text()).isEqualTo("1");
            }
        }
    }

    private void shouldRejectUntrustedPeers(TestNode node) throws Exception {
        String before = clusterState(node);
        assertThat(respondsToHeartbeat(node, socketsPresenting(firstCa.member())))
                .as("a member")
                .isTrue();

        assertThat(respondsToHeartbeat(node, socketsPresenting(firstCa.client(MEMBER))))
                .as("a client")
                .isFalse();
        assertThat(respondsToHeartbeat(node, socketsPresenting(secondCa.member())))
                .as("another CA")
                .isFalse();
        assertThat(respondsToHeartbeat(node, Http.trusting(caBundle).getSocketFactory()))
                .as("no certificate")
                .isFalse();
        assertThat(respondsToHeartbeat(node, SocketFactory.getDefault()))
                .as("no TLS")
                .isFalse();
        Random random = new Random(7);
        for (int i = 0; i < GARBAGE_FRAMES; i++) {
            byte[] garbage = new byte[5 + random.nextInt(200)];
            random.nextBytes(garbage);
            if (i % 2 == 0) {
                System.arraycopy(new byte[] {0x16, 3, 3, 0, (byte) (garbage.length - 5)}, 0, garbage, 0, 5);
            }
            try (Socket socket = new Socket("127.0.0.1", node.raftPort())) {
                socket.getOutputStream().write(garbage);
            }
        }

        assertThat(respondsToHeartbeat(node, socketsPresenting(firstCa.member())))
                .as("a member")
                .isTrue();
        assertThat(clusterState(node)).isEqualTo(before);
        assertThat(node.logText()).contains("lacks the name member.raftkv").doesNotContain("\tat ");
    }

    private void shouldKeepTheOldFilesWhileNewOnesAreUnusable(TestNode node) throws IOException {
        Certificate old = servedCertificate(node.httpPort());
        IssuedCertificate next = firstCa.member();
        for (List<String> each : List.of(
                List.of(
                        new IssuedCertificate(
                                        next.certificate(), firstCa.member().key())
                                .pem(),
                        "does not belong to"),
                List.of(next.pem().substring(0, 300), "is not complete"),
                List.of(firstCa.member(-2, -1).pem(), "expired at"))) {
            publish(node, each.get(0), firstCa.pem());
            Await.that(
                    "/health reports: " + each.get(1),
                    SOON,
                    () -> node.get("/health").text().contains(each.get(1)));

            assertThat(node.json("/health").path("status").asText()).isEqualTo("degraded");
            assertThat(node.logText()).contains(each.get(1));
            assertThat(List.of(servedCertificate(node.httpPort()), servedCertificate(node.raftPort())))
                    .containsOnly(old);
        }
    }

    /** Version 1.0.0 loads its CAs only at startup and keeps its certificate, so only the other nodes rotate. */
    private void shouldRotateToNewCa(List<TestNode> nodes, FutureTask<Void> writes) throws IOException {
        List<TestNode> currentVersion = nodes.subList(0, 2);
        for (TestAuthority signer : List.of(firstCa, secondCa)) {
            IssuedCertificate next = signer.member(-1, 77);
            for (TestNode node : currentVersion) {
                publish(node, next.pem(), firstCa.pem() + secondCa.pem());
            }
            for (TestNode node : currentVersion) {
                awaitInUse(node, next);
            }
        }
        int target = written.get() + 20;
        Await.that("writes continue", SOON, () -> written.get() >= target || writes.isDone());
    }

    /** The restarted node trusts only the second CA, and the other nodes must open new connections to it. */
    private void shouldUseNewCertificatesForOutgoingConnections(TestNode leader, TestNode follower, TestNode upgraded)
            throws IOException {
        upgraded.kill9();
        publish(upgraded, secondCa.member().pem(), secondCa.pem());
        upgraded.running(TestNode.binaries().resolve("raftkv-agent")).start();
        cluster.awaitReady(upgraded);

        makeLeader(upgraded);
        for (TestNode node : List.of(leader, follower)) {
            Await.that(
                    node.id() + " forwards", SOON, () -> node.put("last", "1").status() / 100 == 2);
            assertThat(node.getServed("/keys/" + (written.get() - 1)).text()).isEqualTo("written");
        }
        Await.that(
                "all nodes respond to hellos",
                SOON,
                () -> follower.json("/cluster/nodes").findValuesAsText("status").equals(List.of("up", "up", "up")));
    }

    private void awaitInUse(TestNode node, IssuedCertificate next) throws IOException {
        String sha256 = PemFiles.fingerprint(next.certificate());
        Await.that(
                node.id() + " uses its new certificate",
                SOON,
                () -> node.json("/admin/access").findValuesAsText("sha256").equals(List.of(sha256, sha256)));

        assertThat(List.of(servedCertificate(node.httpPort()), servedCertificate(node.raftPort())))
                .containsOnly(next.certificate());
        assertThat(node.get("/health").text()).doesNotContain("CERTIFICATE");
        assertThat(node.get("/metrics")
                        .text()
                        .lines()
                        .filter(line -> line.startsWith("raftkv_tls_certificate_not_after"))
                        .map(line -> Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' '))))))
                .containsExactly(next.certificate().getNotAfter().toInstant().getEpochSecond());
    }

    /** Writes until {@code done} is set. Every write must succeed. */
    private Void write(TestNode node, AtomicBoolean done) throws IOException {
        while (!done.get()) {
            assertThat(node.put(Integer.toString(written.get()), "written").status())
                    .isEqualTo(201);
            written.incrementAndGet();
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        return null;
    }

    private void makeLeader(TestNode successor) {
        Await.that(successor.id() + " leads", SOON, () -> {
            cluster.awaitLeader().post("/cluster/transfer", "{\"node_id\":\"" + successor.id() + "\"}");
            return cluster.awaitLeader() == successor;
        });
    }

    /** Returns the term, keys and members. It omits the log index, because the leader also appends internal entries. */
    private static String clusterState(TestNode node) throws IOException {
        JsonNode stats = node.json("/stats");
        JsonNode members = node.json("/cluster/nodes");
        assertThat(stats.findValue("term")).isNotNull();
        return stats.findValue("term") + " "
                + node.get("/keys?values=true").json().path("keys") + " " + members.findValuesAsText("address")
                + members.findValuesAsText("suffrage");
    }

    private static boolean respondsToHeartbeat(TestNode node, SocketFactory sockets) throws SocketTimeoutException {
        try (Socket socket = sockets.createSocket("127.0.0.1", node.raftPort())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(HEARTBEAT);
            return socket.getInputStream().read() == HEARTBEAT[0];
        } catch (SocketTimeoutException timeout) {
            throw timeout;
        } catch (IOException refused) {
            return false;
        }
    }

    /** Returns the certificate that the port presents to a new connection. */
    private Certificate servedCertificate(int port) throws IOException {
        try (SSLSocket socket = (SSLSocket) socketsPresenting(firstCa.member()).createSocket("127.0.0.1", port)) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private SocketFactory socketsPresenting(IssuedCertificate identity) throws IOException {
        Path file = put(cluster.home().resolve("caller.pem"), identity.pem());
        return new CertificateReloader(PortTlsFiles.ofHttp(file, file, Optional.of(caBundle)))
                .current()
                .context()
                .getSocketFactory();
    }

    private TestNode withTls(TestNode node) throws IOException {
        Path directory = Files.createDirectories(files(node));
        publish(
                node,
                firstCa.member().pem(),
                node.id().equals("node3") ? firstCa.pem() + secondCa.pem() : firstCa.pem());
        for (String name : List.of("node.pem", "certificate.pem", "ca.pem")) {
            Files.createSymbolicLink(directory.resolve(name), Path.of("..data", name));
        }
        // Version 1.0.0 cannot read a certificate from a file that also contains a key.
        String certificate = node.id().equals("node3") ? "certificate.pem" : "node.pem";
        for (String section : List.of("tls", "raft.tls")) {
            node.set(section + ".enabled", "true")
                    .set(
                            section + ".certificate",
                            directory.resolve(certificate).toString())
                    .set(section + ".key", directory.resolve("node.pem").toString())
                    .set(section + ".ca", directory.resolve("ca.pem").toString());
        }
        return node;
    }

    /** Updates the files as Kubernetes updates a mounted secret: it writes a new directory and swaps one symlink. */
    private void publish(TestNode node, String identity, String authorities) throws IOException {
        Path next = Files.createTempDirectory(files(node), "..");
        Files.writeString(next.resolve("node.pem"), identity);
        Files.writeString(next.resolve("certificate.pem"), identity.replaceFirst("(?s)-----BEGIN PRIVATE.*", ""));
        Files.writeString(next.resolve("ca.pem"), authorities);
        Path link = Files.createSymbolicLink(files(node).resolve("..next"), next.getFileName());
        Files.move(link, files(node).resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path files(TestNode node) {
        return cluster.home().toAbsolutePath().resolve("tls-" + node.id());
    }
}

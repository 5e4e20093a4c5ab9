package io.raftkv.raft.jraft;

import static io.raftkv.raft.jraft.TestMember.FIRST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.remoting.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.CliRequests.RemovePeerRequest;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.PortTlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that an unauthenticated client cannot affect a node through the Raft port. */
final class RaftRpcServerFactoryTest {
    private static final int ATTEMPTS = 100;
    private static final int TIMEOUT_MILLIS = 10_000;

    @TempDir
    Path directory;

    @Test
    void shouldCloseOnGarbageAndChangeNothing() throws Exception {
        Random random = new Random(7);
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            leader.putAndWait("key", "value");
            long term = leader.engine().status().term();
            for (int i = 0; i < ATTEMPTS; i++) {
                byte[] garbage = new byte[1 + random.nextInt(500)];
                random.nextBytes(garbage);
                send(leader, garbage);
            }
            assertThat(closes(leader, "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII)))
                    .isTrue();

            assertThat(leader.engine().status().term()).isEqualTo(term);
            assertThat(leader.read("key")).isEqualTo("value");
        }
    }

    @Test
    void shouldCloseOnOversizedFrame() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember leader = cluster.awaitLeader();
            for (int length : new int[] {1 << 30, Integer.MAX_VALUE, -1, BoundedFrameDecoder.FRAME_BYTES_MAX}) {
                // Test both header versions. Version 2 adds a version byte after the first byte, and a switch byte.
                assertThat(closes(
                                leader,
                                ByteBuffer.allocate(22)
                                        .put(0, (byte) 1)
                                        .put(1, (byte) 1)
                                        .putInt(18, length)
                                        .array()))
                        .as("first version, content length %d", length)
                        .isTrue();
                assertThat(closes(
                                leader,
                                ByteBuffer.allocate(24)
                                        .put(0, (byte) 2)
                                        .put(1, (byte) 1)
                                        .put(2, (byte) 1)
                                        .putInt(20, length)
                                        .array()))
                        .as("second version, content length %d", length)
                        .isTrue();
            }
            leader.putAndWait("key", "value");
            assertThat(leader.read("key")).isEqualTo("value");
        }
    }

    @Test
    void shouldNotLetUnauthenticatedClientChangeMembership() throws Exception {
        try (TestCluster cluster = TestCluster.of(2, directory)) {
            TestMember leader = cluster.awaitLeader();
            RpcClient client = new RpcClient();
            client.startup();
            try {
                RemovePeerRequest remove = RemovePeerRequest.newBuilder()
                        .setGroupId("any")
                        .setLeaderId(leader.address().toString())
                        .setPeerId(cluster.follower().address().toString())
                        .build();

                assertThatThrownBy(() -> client.invokeSync(leader.address().toString(), remove, TIMEOUT_MILLIS))
                        .isInstanceOf(Exception.class);
            } finally {
                client.shutdown();
            }
            assertThat(leader.engine().status().membership().voters()).hasSize(2);
        }
    }

    @Test
    void shouldBindItsOwnAddressOnly() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            int port = cluster.awaitLeader().address().port();
            try (ServerSocket other = new ServerSocket()) {
                other.bind(new InetSocketAddress("127.0.0.2", port));
                assertThat(other.isBound()).isTrue();
            }
        }
    }

    @Test
    void shouldReportPortInUse() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            TestMember member = cluster.addMember();
            try (ServerSocket other = new ServerSocket()) {
                other.bind(new InetSocketAddress("127.0.0.1", member.address().port()));

                assertThatThrownBy(() -> member.bootstrapAfterTerm(0))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("127.0.0.1:" + member.address().port());
            }
        }
    }

    @Test
    void shouldReplicateOverMutualTlsAndRejectClientsWithoutCertificate() throws Exception {
        Path authority = authority("authority");
        CertificateReloader tls = new CertificateReloader(certificate("node", authority));
        try (TestCluster cluster = new TestCluster(directory)) {
            TestMember bootstrapNode = cluster.addMember();
            bootstrapNode.tls(tls);
            bootstrapNode.bootstrapAfterTerm(0);
            cluster.awaitLeader();
            TestMember joiner = cluster.addMember();
            joiner.tls(tls);
            joiner.join(FIRST_EPOCH);
            cluster.change(leader -> leader.engine().addVoter(joiner.address()));
            cluster.awaitLeader().putAndWait("key", "value");

            assertThat(joiner.read("key")).isEqualTo("value");
            assertThat(closes(bootstrapNode, "in plain text".getBytes(StandardCharsets.US_ASCII)))
                    .isTrue();
            // Whether the TLS alert arrives before the connection closes depends on timing.
            assertThatThrownBy(() -> readWithoutCertificate(bootstrapNode))
                    .isInstanceOfAny(SSLException.class, SocketException.class);
        }
    }

    @Test
    void shouldRejectMismatchedCertificateFiles() throws Exception {
        PortTlsFiles valid = certificate("node", authority("authority"));
        PortTlsFiles other = certificate("other", authority("another"));

        assertRefused(
                PortTlsFiles.ofRaft(valid.certificate(), other.key(), valid.ca().get(), Optional.empty()),
                "does not belong to");
        assertRefused(
                PortTlsFiles.ofRaft(valid.certificate(), valid.key(), other.ca().get(), Optional.empty()),
                "is not signed by");
        assertRefused(
                PortTlsFiles.ofRaft(
                        valid.certificate(), valid.certificate(), valid.ca().get(), Optional.empty()),
                "PKCS #8");
    }

    private void assertRefused(PortTlsFiles tls, String reason) {
        assertThatThrownBy(() -> new CertificateReloader(tls))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }

    private static void send(TestMember member, byte[] bytes) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", member.address().port())) {
            socket.getOutputStream().write(bytes);
            socket.getOutputStream().flush();
        } catch (SocketException e) {
            // The server closed the connection during the write, as expected.
        }
    }

    private static boolean closes(TestMember member, byte[] bytes) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", member.address().port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(bytes);
            socket.getOutputStream().flush();
            InputStream in = socket.getInputStream();
            while (in.read() >= 0) {
                continue;
            }
            return true;
        } catch (SocketException e) {
            return true;
        }
    }

    /** Connects without a client certificate, and trusts any server certificate. */
    private static int readWithoutCertificate(TestMember member) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new TrustingManager()}, null);
        try (Socket socket = context.getSocketFactory()
                .createSocket("127.0.0.1", member.address().port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(new byte[64]);
            socket.getOutputStream().flush();
            return socket.getInputStream().read();
        }
    }

    private static final class TrustingManager extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /** Creates a certificate authority in {@code <name>.pem} and {@code <name>.key}. */
    private Path authority(String name) throws Exception {
        openssl(
                "req",
                "-x509",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:prime256v1",
                "-nodes",
                "-days",
                "2",
                "-subj",
                "/CN=" + name,
                "-keyout",
                name + ".key",
                "-out",
                name + ".pem");
        return directory.resolve(name + ".pem");
    }

    private PortTlsFiles certificate(String name, Path authority) throws Exception {
        String signer = authority.getFileName().toString().replace(".pem", "");
        openssl(
                "req",
                "-new",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:prime256v1",
                "-nodes",
                "-subj",
                "/CN=" + name,
                "-keyout",
                name + ".key",
                "-out",
                name + ".csr");
        openssl(
                "x509",
                "-req",
                "-days",
                "2",
                "-in",
                name + ".csr",
                "-CA",
                signer + ".pem",
                "-CAkey",
                signer + ".key",
                "-CAcreateserial",
                "-out",
                name + ".pem");
        return PortTlsFiles.ofRaft(
                directory.resolve(name + ".pem"), directory.resolve(name + ".key"), authority, Optional.empty());
    }

    private void openssl(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}

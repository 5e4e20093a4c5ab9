package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks with OpenSSL's client that TLS works alike with the native library and with the JDK's cryptography. */
final class NativeCryptographyIT {
    private static final String LIBRARY = "libamazonCorrettoCryptoProvider.so";
    private static final Path NATIVE = TestNode.binaries().resolveSibling("native");
    private static final String P256 = "ec -pkeyopt ec_paramgen_curve:P-256";
    private static final String FALLBACK = "tls uses the jdk's slower cryptography";

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldLoadTheInstalledLibraryAndResumeSessions() throws IOException {
        TestNode node = start(P256, "");

        assertThat(Files.readString(Path.of("/proc/" + node.pid() + "/maps")))
                .contains(NATIVE.toRealPath().resolve(LIBRARY).toString());
        assertThat(Files.readString(node.log())).contains("tls uses native cryptography");
        assertServesAndResumes(node);
    }

    @Tag("release-processes")
    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-521", "ed25519"})
    void shouldServeWithEveryTypeOfKey(String key) throws IOException {
        assertServesAndResumes(start(key, ""));
    }

    @Test
    void shouldFallBackIfTheLibraryIsForAnotherCpu() throws IOException {
        byte[] library = Files.readAllBytes(NATIVE.resolve(LIBRARY));
        library[18] = 21; // the ELF header's e_machine: PowerPC
        Files.write(Files.createDirectory(cluster.home().resolve("native")).resolve(LIBRARY), library);

        assertFallsBack("Power PC");
    }

    @Test
    void shouldFallBackIfTheLibrarysDirectoryIsMountedNoexec() throws IOException {
        cluster.shell("mkdir native; mount -t tmpfs -o noexec tmpfs native; cp " + NATIVE.resolve(LIBRARY) + " native");
        try {
            assertFallsBack("failed to map segment");
        } finally {
            cluster.shell("umount --lazy native");
        }
    }

    private void assertFallsBack(String reason) throws IOException {
        TestNode node = start(
                P256, " -Djava.library.path=" + cluster.home().resolve("native").toAbsolutePath() + ":" + NATIVE);

        assertThat(Files.readAllLines(node.log()))
                .anySatisfy(line -> assertThat(line).contains(FALLBACK, reason));
        assertServesAndResumes(node);
    }

    private TestNode start(String key, String javaOptions) {
        cluster.shell(
                "openssl req -x509 -newkey " + key + " -nodes -days 90 -subj /CN=node1 -keyout node.key -out node.crt"
                        + " -addext subjectAltName=IP:127.0.0.1");
        TestNode node = cluster.newNode("node1")
                .set("raft.enabled", "false")
                .set("tls.enabled", "true")
                .set(
                        "tls.certificate",
                        cluster.home().resolve("node.crt").toAbsolutePath().toString())
                .set(
                        "tls.key",
                        cluster.home().resolve("node.key").toAbsolutePath().toString())
                .setEnvironment("JAVA_OPTS", TestNode.JAVA_OPTS + javaOptions)
                .launch();
        node.await(
                "has started",
                Duration.ofSeconds(90),
                () -> Files.readString(node.log()).contains("agent started"));
        return node;
    }

    private void assertServesAndResumes(TestNode node) {
        for (String protocol :
                List.of("-tls1_3", "-tls1_2", "-tls1_3 -ciphersuites TLS_CHACHA20_POLY1305_SHA256 -groups P-256")) {
            assertThat(request(node, protocol + " -sess_out session")).contains("New, TLS", "200 OK");
            assertThat(request(node, protocol + " -sess_in session")).contains("Reused, TLS", "200 OK");
        }
    }

    private String request(TestNode node, String options) {
        return cluster.shell(
                "printf 'GET /version HTTP/1.1\\r\\nHost: 127.0.0.1\\r\\nConnection: close\\r\\n\\r\\n' | openssl s_client"
                        + " -ign_eof -verify_return_error -CAfile node.crt -connect 127.0.0.1:" + node.httpPort() + " "
                        + options);
    }
}

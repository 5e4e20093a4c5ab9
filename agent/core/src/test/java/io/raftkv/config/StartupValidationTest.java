package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.tls.TestAuthority;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that loading the configuration detects the problems that would prevent startup. */
class StartupValidationTest {
    @TempDir
    private static Path directory;

    private final Map<String, String> flags = new HashMap<>();

    @BeforeAll
    static void makeKeys() throws Exception {
        openssl(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout node.key -out node.pem -days 2 -subj /CN=node");
        openssl(
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout other.key -out other.pem -days 2 -subj /CN=other");
        TestAuthority.put(
                directory.resolve("expired.pem"),
                TestAuthority.named("old").member(-2, -1).pem());
    }

    @Test
    void shouldRejectKeyThatDoesNotMatchCertificate() throws Exception {
        enableTls("tls", "node.pem", "node.key");
        load();
        enableTls("tls", "node.pem", "other.key");
        assertProblem("tls.key: " + directory.resolve("other.key") + " does not belong to the certificate in ");
    }

    @Test
    void shouldRefuseAnExpiredCertificate() {
        enableTls("tls", "expired.pem", "expired.pem");
        assertProblem("tls.certificate: " + directory.resolve("expired.pem") + " expired at ");
    }

    @Test
    void shouldRejectUntrustedRaftCertificate() throws Exception {
        flags.put("raft.enabled", "true");
        flags.put("raft.tls.ca", directory.resolve("node.pem").toString());
        enableTls("raft.tls", "node.pem", "node.key");
        load();
        enableTls("raft.tls", "other.pem", "other.key");
        assertProblem("other.pem is not signed by any CA in " + directory.resolve("node.pem"));
        flags.put("raft.enabled", "false");
        load();
    }

    @Test
    void shouldRejectCertificateWithoutPeerName() throws Exception {
        TestAuthority authority = TestAuthority.named("shared");
        Path ca = TestAuthority.put(directory.resolve("shared.pem"), authority.pem());
        TestAuthority.put(directory.resolve("member.pem"), authority.member().pem());
        flags.putAll(Map.of("raft.enabled", "true", "raft.advertise_addr", "127.0.0.1:7000"));
        flags.put("raft.tls.peer_name", "member.raftkv");
        assertProblem("raft.tls.peer_name: is set, but raft.tls.enabled is false");
        flags.putAll(Map.of("raft.tls.ca", ca.toString(), "tls.ca", ca.toString(), "tls.client_auth", "true"));
        enableTls("raft.tls", "member.pem", "member.pem");
        enableTls("tls", "member.pem", "member.pem");
        assertThat(load().warnings()).noneMatch(warning -> warning.contains("act as a member"));

        flags.put("raft.advertise_addr", "127.0.0.2:7000");
        assertProblem("member.pem lacks the name 127.0.0.2");
        flags.put("raft.tls.peer_name", "*.db.corp");
        assertProblem("member.pem lacks the name *.db.corp");
        flags.put("raft.tls.peer_name", "CN=member");
        assertProblem("raft.tls.peer_name: must be a DNS name");
    }

    @Test
    void shouldWarnAboutAServerOnlyCertificateWhereMembersPresentItAsClients() throws Exception {
        openssl("req -x509 -key node.key -out server.pem -days 2 -subj /CN=node -addext extendedKeyUsage=serverAuth"
                + " -addext subjectAltName=IP:::1");
        String ca = directory.resolve("server.pem").toString();
        flags.putAll(Map.of("raft.enabled", "true", "server.advertise_http", "https://[::1]:8080", "tls.ca", ca));
        enableTls("tls", "server.pem", "node.key");
        assertThat(PortTlsFilesResolver.validate(load().config())).isEmpty();

        flags.put("tls.client_auth", "true");
        assertThat(PortTlsFilesResolver.validate(load().config()))
                .singleElement()
                .asString()
                .contains("usage clientAuth");

        flags.putAll(Map.of("tls.client_auth", "false", "raft.tls.ca", ca));
        enableTls("raft.tls", "server.pem", "node.key");
        assertThat(PortTlsFilesResolver.validate(load().config()))
                .singleElement()
                .asString()
                .contains("usage clientAuth");
    }

    @Test
    void shouldWarnAboutAnHttpCertificateThatOtherMembersWouldReject() throws Exception {
        flags.putAll(Map.of("raft.enabled", "true", "server.advertise_http", "https://kv.corp:8080"));
        enableTls("tls", "node.pem", "node.key");

        assertThat(String.join("; ", PortTlsFilesResolver.validate(load().config())))
                .contains("no subject alternative name", "advertised host kv.corp", "the system's trust store");
    }

    @Test
    void shouldRefuseADataDirectoryBelowAFile() {
        flags.put("storage.data_dir", directory.resolve("node.pem/data").toString());
        assertProblem("storage.data_dir: " + directory.resolve("node.pem") + " is a file, not a directory");
    }

    @Test
    void shouldRejectConflictingPorts() throws Exception {
        flags.put("raft.enabled", "true");
        flags.put("raft.raft_addr", "127.0.0.1:8080");
        assertProblem("raft.raft_addr: conflicts with server.http_addr");
        flags.put("server.http_addr", "127.0.0.2:8080");
        load();
    }

    @Test
    void shouldRejectOutOfRangePort() {
        flags.put("server.advertise_http", "http://node1:80800");
        assertProblem("server.advertise_http: 'http://node1:80800' is not a URL");
    }

    private void enableTls(String section, String certificate, String key) {
        flags.put(section + ".enabled", "true");
        flags.put(section + ".certificate", directory.resolve(certificate).toString());
        flags.put(section + ".key", directory.resolve(key).toString());
    }

    private LoadedConfig load() throws InvalidConfigException {
        return ConfigLoader.load(new ConfigSources(flags, Map.of(), Optional.empty()), new TestHost());
    }

    private void assertProblem(String fragment) {
        assertThatThrownBy(this::load)
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining(fragment);
    }

    private static void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
    }
}

package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.testing.CtlRun;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests connections to an agent whose certificate is not signed by a public CA. Each run generates its keys with the
 * JDK's keytool.
 */
final class PrivateCaTest {
    private static final String PASSWORD = "changeit";

    @TempDir
    private static Path keyFiles;

    @TempDir
    private Path home;

    private HttpsServer server;

    @BeforeAll
    static void createKeys() throws Exception {
        keytool("-genkeypair -keyalg EC -alias node -dname CN=node1 -ext SAN=ip:127.0.0.1 -keystore node.p12");
        keytool("-exportcert -rfc -alias node -file ca.pem -keystore node.p12");
        keytool("-genkeypair -keyalg EC -alias other -dname CN=other -keystore other.p12");
        keytool("-exportcert -rfc -alias other -file other.pem -keystore other.p12");
    }

    @BeforeEach
    void serve() throws Exception {
        serve("node.p12");
    }

    private void serve(String keyStore) throws Exception {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
        server.setHttpsConfigurator(new HttpsConfigurator(context(keyStore)));
        server.createContext("/keys/k", exchange -> {
            byte[] value = "over TLS".getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("X-Raftkv-Cluster", "c1/1");
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.sendResponseHeaders(200, value.length);
            exchange.getResponseBody().write(value);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    private String file(String name) {
        return keyFiles.resolve(name).toString();
    }

    @Test
    void shouldTrustCaFromOption() {
        CtlRun run = CtlRun.with(home).endpoints(url()).run("kv", "get", "k", "--ca", file("ca.pem"));

        assertThat(run.out()).as(run.err()).isEqualTo("over TLS");
    }

    /** Windows editors add a byte order mark, and key store exports add attribute lines that may not be UTF-8. */
    @Test
    void shouldReadCaFileInAnyEncoding() throws Exception {
        String pem = Files.readString(Path.of(file("ca.pem")));
        Path saved = Path.of(file("saved.pem"));
        Files.writeString(saved, "\uFEFF" + pem, StandardCharsets.UTF_8);
        CtlRun withByteOrderMark = CtlRun.with(home).endpoints(url()).run("kv", "get", "k", "--ca", saved.toString());
        Files.writeString(saved, "friendlyName: Größe\r\n" + pem, StandardCharsets.ISO_8859_1);
        CtlRun annotated = CtlRun.with(home).endpoints(url()).run("kv", "get", "k", "--ca", saved.toString());

        assertThat(withByteOrderMark.out()).as(withByteOrderMark.err()).isEqualTo("over TLS");
        assertThat(annotated.out()).as(annotated.err()).isEqualTo("over TLS");
    }

    @Test
    void shouldTrustCaFromContext() {
        CtlRun.with(home).run("context", "add", "prod", "--endpoints", url(), "--ca", file("ca.pem"));

        assertThat(CtlRun.with(home).run("kv", "get", "k").out()).isEqualTo("over TLS");
    }

    @Test
    void shouldRejectUntrustedCertificate() {
        for (List<String> options : List.of(List.<String>of(), List.of("--ca", file("other.pem")))) {
            List<String> arguments = new ArrayList<>(List.of("kv", "get", "k"));
            arguments.addAll(options);

            CtlRun run = CtlRun.with(home).endpoints(url()).run(arguments.toArray(new String[0]));

            assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains(url()).contains("certificat").contains("--ca");
        }
    }

    @Test
    void shouldTrustSystemCasForPrometheusButNotForAgents() {
        server.createContext("/api/v1/targets", exchange -> {
            byte[] body = "{\"status\":\"success\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        queryPrometheus("ca.pem");
        assertThatThrownBy(() -> queryPrometheus("other.pem")).hasMessageContaining("untrusted CA");

        System.setProperty("javax.net.ssl.trustStore", file("node.p12"));
        System.setProperty("javax.net.ssl.trustStorePassword", PASSWORD);
        try {
            queryPrometheus("other.pem");
            CtlRun agent = CtlRun.with(home).endpoints(url()).run("kv", "get", "k", "--ca", file("other.pem"));
            assertThat(agent.err()).contains("untrusted CA");
        } finally {
            System.clearProperty("javax.net.ssl.trustStore");
            System.clearProperty("javax.net.ssl.trustStorePassword");
        }
    }

    private void queryPrometheus(String ca) {
        ClientTlsFiles tls = new ClientTlsFiles(Optional.of(keyFiles.resolve(ca)), Optional.empty(), Optional.empty());
        try (PrometheusClient prometheus = new PrometheusClient(url(), tls, Duration.ofSeconds(30))) {
            assertThat(prometheus.targets()).isEmpty();
        }
    }

    @Test
    void shouldSuggestCaOptionForUntrustedAgent() {
        CtlRun run = CtlRun.with(home).endpoints(url()).run("status");

        assertThat(run.out()).contains("--ca FILE").doesNotContain("check that the agent is running");
    }

    @Test
    void shouldAdviseRenewalOfExpiredCertificate() throws Exception {
        Files.copy(keyFiles.resolve("node.p12"), keyFiles.resolve("expired.p12"));
        keytool("-genkeypair -keyalg EC -alias expired -signer node -dname CN=expired -ext SAN=ip:127.0.0.1"
                + " -startdate -9d -validity 1 -keystore expired.p12");
        keytool("-delete -alias node -keystore expired.p12");
        server.stop(0);
        serve("expired.p12");

        for (String command : List.of("status", "doctor")) {
            assertThat(CtlRun.with(home)
                            .endpoints(url())
                            .run(command, "--ca", file("ca.pem"))
                            .out())
                    .contains("expired", "raftkvctl tls renew\n")
                    .doesNotContain("Exception", "--ca");
        }
    }

    @Test
    void shouldTakeTheCaFromTheEnvironmentUnlessAnOptionNamesOne() {
        CtlRun.Setup ctl = CtlRun.with(home).endpoints(url()).environment("RAFTKVCTL_CA", file("ca.pem"));

        assertThat(ctl.run("kv", "get", "k").out()).contains("over TLS");
        assertThat(ctl.run("kv", "get", "k", "--ca", file("other.pem")).err()).contains("certificat");
    }

    @Test
    void shouldReportMissingCaFile() {
        CtlRun run = CtlRun.with(home).endpoints(url()).run("kv", "get", "k", "--ca", file("missing.pem"));

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(file("missing.pem")).contains("--ca");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kv undo k --since 1h",
                "kv history k",
                "config diff",
                "node list",
                "leader show",
                "wait --for leader",
                "status",
                "health",
                "doctor",
                "timeline",
                "report"
            })
    void shouldNameAnUnreadableCaFileInsteadOfBlamingTheNodes(String command) {
        CtlRun run = CtlRun.with(home).endpoints(url()).run((command + " --ca " + file("missing.pem")).split(" "));

        assertThat(run.code()).isNotEqualTo(ExitCode.OK);
        assertThat(run.out() + run.err()).contains(file("missing.pem"));
    }

    private SSLContext context(String keyStore) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(keyFiles.resolve(keyStore))) {
            store.load(in, PASSWORD.toCharArray());
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private static void keytool(String arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of(arguments.split(" ")));
        command.addAll(List.of("-storetype", "PKCS12", "-storepass", PASSWORD));
        Process process = new ProcessBuilder(command)
                .directory(keyFiles.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}

package io.raftkv.ctl.feature.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the {@code raftkvctl tls} commands on three real agents that require client certificates, with curl and Java
 * clients.
 */
final class CertificatesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String TLS_SETTINGS =
            "enabled: true, certificate: %1$s/node.pem, key: %1$s/node.pem, ca: %1$s/ca.pem";

    @TempDir
    private Path home;

    private final Map<String, String> urls = new TreeMap<>();
    private final ScheduledExecutorService writers = Executors.newScheduledThreadPool(2);
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private KillableCtl cli;
    private Path ca;
    private Path client;

    @AfterEach
    void stop() {
        writers.shutdownNow();
        cli.ctl("playground", "stop");
    }

    @Test
    void shouldRenewCertificates() throws Exception {
        startWithTls();
        renewAndVerify();
        assertRestartIsRefusedWithUnusableCertificate();
    }

    @Test
    @Tag("weekly-processes")
    void shouldRotateCaWhileClientsWrite() throws Exception {
        startWithTls();

        Path oldCa = Files.copy(ca, home.resolve("old-ca.pem"));
        Path oldClient = Files.copy(client, home.resolve("old-client.pem"));
        keepWriting("old", oldCa);
        keepWriting("new", ca);
        rotateCaUntilClientsMustMigrate();
        assertThat(allAccept(oldCa, oldClient))
                .as("a client that still has the old CA and certificate is accepted")
                .isTrue();
        finishRotationAcrossKill();

        writers.shutdown();
        assertThat(writers.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(failures).isEmpty();
        assertThat(acknowledged).anyMatch(key -> key.startsWith("old")).anyMatch(key -> key.startsWith("new"));
        assertThat(cli.succeed("kv", "list", "-o", "name").outLines()).containsAll(acknowledged);
        assertThat(PemFiles.certificates(ca)).hasSize(1).doesNotContainAnyElementsOf(PemFiles.certificates(oldCa));
        assertThat(urls.values())
                .as("a client certificate from the old CA is rejected")
                .noneMatch(url -> accepts(url, ca, oldClient));
        cli.succeed("tls", "renew");
        assertThat(allAccept(oldCa, client))
                .as("a client that trusts only the old CA can connect")
                .isTrue();
        assertThat(allAccept(ca, client))
                .as("a client that trusts only the new CA can connect")
                .isTrue();

        replaceLostCaKeyAndAbortRotation();
    }

    @Test
    @Tag("weekly-processes")
    void shouldFinishAnotherAdministratorsRotationWithOnlyTheOldCaKey() throws Exception {
        startWithTls();
        Path oldCa = Files.copy(ca, home.resolve("old-ca.pem"));
        Path oldKey = Files.copy(ca.resolveSibling("ca.key"), home.resolve("old-ca.key"));
        rotateCaUntilClientsMustMigrate();
        Files.move(ca.getParent(), home.resolve("first-administrator"));
        Files.createDirectory(ca.getParent());
        Files.copy(oldCa, ca);
        Files.copy(oldKey, ca.resolveSibling("ca.key"));
        assertThat(cli.ctl("tls", "renew").err()).contains("try: continue the CA rotation");

        CtlRun takeover = cli.ctl("tls", "renew", "--new-ca", "--yes");
        assertThat(takeover.code()).as(takeover.err()).isEqualTo(ExitCode.PARTIAL);
        renewClient();
        cli.succeed("tls", "renew", "--new-ca", "--clients-ready", "--yes");

        for (String node : urls.keySet()) {
            assertThat(PemFiles.certificates(directory(node).resolve("tls/ca.pem")))
                    .extracting(CertificateNames::issuer)
                    .containsExactly("CA 3 of playground");
        }
        assertThat(allAccept(oldCa, client))
                .as("a client that trusts only the first CA can connect")
                .isTrue();
    }

    private void startWithTls() throws Exception {
        cli = new KillableCtl(home, new Random());
        cli.succeed("playground", "start");
        cli.succeed("context", "use", "playground");
        cli.agents().forEach((id, url) -> urls.put(id, url.replace("http:", "https:")));
        assertThat(cli.succeed("status").out()).doesNotContain("unsecured:");
        String plainUrl = urls.get("node1").replace("https:", "http:");
        assertThat(cli.succeed("status", "--endpoints", plainUrl).out())
                .as("the warning appears when the cluster is not known to be a playground")
                .contains("NOTE unsecured: anyone who can reach port", "raftkvctl access enable");
        ca = Path.of(cli.succeed("tls", "init", "-o", "name").out().strip());
        client = home.resolve("operator.pem");
        urls.keySet().forEach(id -> cli.succeed("tls", "add", id));
        renewClient();
        assertThat(cli.succeed("tls", "show").out()).containsPattern("node1 +no TLS");
        CtlRun unused = cli.ctl("tls", "renew");
        assertThat(unused.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(unused.err()).contains("node1 does not use its new certificate: it was not started with");

        List<String> context = new ArrayList<>(List.of("context", "add", "playground", "--replace"));
        context.addAll(List.of("--ca=" + ca, "--cert=" + client, "--key=" + client));
        for (String id : urls.keySet()) {
            cli.succeed("playground", "kill", id);
            Path file = directory(id).resolve("config.yaml");
            String files = TLS_SETTINGS.formatted(directory(id).resolve("tls"));
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replace("http://", "https://")
                            .replace(
                                    "raft:\n",
                                    "tls: {%s, client_auth: true}\nraft:\n  tls: {%s, peer_name: member.raftkv}\n"
                                            .formatted(files, files)));
            context.add("--node=id=" + id + ",http=" + urls.get(id) + ",data_dir="
                    + directory(id).resolve("data"));
        }
        cli.succeed("playground", "start");
        cli.succeed(context.toArray(String[]::new));
        cli.succeed("wait", "--for=caught-up");
    }

    private void renewAndVerify() throws IOException {
        String ready = urls.get("node1") + "/ready";
        assertThat(curl("--cacert", ca.toString(), ready))
                .as("a request without a client certificate fails")
                .isFalse();
        assertThat(curl("--cert", client.toString(), ready))
                .as("a request without the CA fails")
                .isFalse();

        assertThat(cli.succeed("tls", "renew").out()).containsPattern("node1 +until \\S+ +yes");

        assertThat(cli.succeed("tls", "show", "-o", "json").out()).contains(fingerprint("node1"));
        assertThat(cli.succeed("tls", "show").out())
                .containsPattern("node1 +both +CA of playground +\\S+ \\(in 824 days\\) +node1, ");
        assertThat(curl("--cacert", ca.toString(), "--cert", client.toString(), "--tls-max", "1.2", ready))
                .isTrue();
    }

    private void assertRestartIsRefusedWithUnusableCertificate() throws Exception {
        Files.writeString(directory("node2").resolve("tls/node.pem"), "");
        Await.that(
                "node2 has rejected the file",
                TIMEOUT,
                () -> cli.ctl("status").out().contains("NODE_DEGRADED node2"));

        CtlRun restart = cli.ctl("node", "restart", "--all", "--yes");

        assertThat(restart.code()).as(restart.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(restart.err()).contains("node2 would not start", "node.pem");
    }

    private void rotateCaUntilClientsMustMigrate() throws IOException {
        CtlRun first = cli.ctl("tls", "renew", "--new-ca", "--yes");

        assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(first.err()).contains("every client needs a certificate from the new CA", "--clients-ready");
        assertThat(cli.succeed("tls", "show").out()).containsPattern("node3 +both +CA 2 of playground");
        assertThat(cli.ctl("tls", "renew", "--new-ca", "--clients-ready", "--yes")
                        .err())
                .contains("this context's client certificate");
        renewClient();
    }

    private void finishRotationAcrossKill() throws Exception {
        Process process = cli.start("tls", "renew", "--new-ca", "--clients-ready", "--yes");
        String id = cli.awaitOperation(process);
        // Kill after 10 journal records: the initial record, one for each of six steps that are already complete, two
        // for the first restart, and the start of the second restart.
        assertThat(cli.killAfterRecords(process, id, 10)).as(cli.output()).isTrue();

        assertThat(cli.succeed("op", "resume", id).out()).contains("the new CA: " + ca);

        assertThat(Files.readString(cli.journal(id))).doesNotContain("PRIVATE KEY");
        for (String node : urls.keySet()) {
            assertThat(directory(node).resolve("tls/ca.pem")).hasSameTextualContentAs(ca);
            assertThat(directory(node).resolve("tls/node.pem.before")).doesNotExist();
        }
    }

    private void replaceLostCaKeyAndAbortRotation() throws Exception {
        Path before = Files.copy(ca, home.resolve("before.pem"));
        String certificate = fingerprint("node1");
        Files.delete(ca.resolveSibling("ca.key"));
        cli.succeed("tls", "init", "--replace", "--yes");

        CtlRun first = cli.ctl("tls", "renew", "--new-ca", "--yes");

        assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(first.err()).contains("every client needs " + ca);
        assertThat(allAccept(before, client)).isTrue();

        renewClient();
        assertThat(allAccept(before, client))
                .as("a client certificate from the new CA is accepted as soon as the command returns")
                .isTrue();
        Process process = cli.start("tls", "renew", "--new-ca", "--clients-ready", "--yes");
        String id = cli.awaitOperation(process);
        assertThat(cli.killAfterRecords(process, id, 7)).as(cli.output()).isTrue();
        cli.succeed("op", "abort", id, "--yes");

        assertThat(fingerprint("node1")).isEqualTo(certificate);
        assertThat(allAccept(before, client)).isTrue();
    }

    private void renewClient() throws IOException {
        Path next = home.resolve("operator.pem.new");
        cli.succeed("tls", "add", "--client", "operator", "--out", next.toString());
        Files.move(next, client, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Writes periodically, each time with a new client, because certificates are checked only in the TLS handshake. */
    private void keepWriting(String name, Path trusted) {
        Context context = Context.of(name, List.copyOf(urls.values()))
                .withTls(new ClientTlsFiles(Optional.of(trusted), Optional.of(client), Optional.of(client)));
        Runnable write = () -> {
            String key = name + "/" + acknowledged.size();
            try (AgentClient agents = AgentClient.of(context, Optional.empty(), TIMEOUT)) {
                agents.put(key.getBytes(StandardCharsets.UTF_8), new byte[] {1}, WriteCondition.ALWAYS);
                acknowledged.add(key);
            } catch (RuntimeException e) {
                failures.add(key + ": " + e);
            }
        };
        var unused = writers.scheduleWithFixedDelay(write, 0, Campaign.scaled(1_000, 300), TimeUnit.MILLISECONDS);
    }

    private Path directory(String id) {
        return home.resolve(".local/state/raftkvctl/playgrounds/playground").resolve(id);
    }

    private String fingerprint(String id) throws IOException {
        return PemFiles.fingerprint(
                PemFiles.certificates(directory(id).resolve("tls/node.pem")).get(0));
    }

    private boolean allAccept(Path trusted, Path clientCertificate) {
        return urls.values().stream().allMatch(url -> accepts(url, trusted, clientCertificate));
    }

    private boolean accepts(String url, Path trusted, Path clientCertificate) {
        return curl("--cacert", trusted.toString(), "--cert", clientCertificate.toString(), url + "/version");
    }

    private boolean curl(String... arguments) {
        List<String> command = new ArrayList<>(List.of("curl", "-sSf", "--noproxy", "*", "--max-time", "30"));
        command.addAll(List.of(arguments));
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(home.resolve("curl.log").toFile())
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}

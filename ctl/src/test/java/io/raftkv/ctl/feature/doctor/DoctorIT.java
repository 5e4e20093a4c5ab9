package io.raftkv.ctl.feature.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.auth.Tokens;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.SmallDisk;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Injects faults into real agents. {@code doctor} must report each fault, and its remedy must resolve it. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class DoctorIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern COMMAND = Pattern.compile("raftkvctl ([^;]+)");
    private static final int KEYS = 50;

    @TempDir
    private Path home;

    private KillableCtl program;

    private void startPlayground() throws IOException {
        Path agent = Files.writeString(home.resolve("raftkv-agent"), """
                #!/bin/sh
                export JAVA_OPTS="$JAVA_OPTS -Draftkv.scrubMillis=3000"
                exec %s/bin/raftkv-agent "$@"
                """.formatted(KillableCtl.AGENT));
        Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwxr-xr-x"));
        program = new KillableCtl(home, new Random(), agent);
        program.succeed("playground", "start", "--nodes", "3");
        program.succeed("context", "use", "playground");
    }

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    @Tag("weekly-processes")
    void shouldSuggestRemedyForDownOrDrainedNode() throws Exception {
        startPlayground();
        long before = System.currentTimeMillis();
        program.succeed("node", "stop", "node2", "--yes");
        long after = System.currentTimeMillis();
        JsonNode down = awaitFound("SERVICE_DOWN", "node2");
        assertThat(down.path("since_millis").asLong()).isBetween(before, after);
        Await.that(
                "status says since when",
                TIMEOUT,
                () -> program.succeed("status").out().contains("     since: "));
        assertThat(down.path("evidence").asText()).contains("the agent's last error: stopped by ");
        followRemedy(down);
        awaitGone("SERVICE_DOWN");

        program.succeed("playground", "pause", "node2");
        followRemedy(awaitFound("NODE_DOWN", "node2"));
        awaitGone("NODE_DOWN");

        program.succeed("node", "drain", "node3", "--yes");
        awaitFound("NODE_DRAINED", "node3");
        assertThat(program.ctl("doctor", "--fix", "--yes").err()).contains("undrain node3");
        awaitGone("NODE_DRAINED");

        assertPortConflictIsDiagnosed();
    }

    private void assertPortConflictIsDiagnosed() throws Exception {
        int port = URI.create(program.agents().get("node2")).getPort();
        program.succeed("playground", "kill", "node2");
        try (ServerSocket other = new ServerSocket()) {
            Await.that("the port is free", TIMEOUT, () -> {
                other.bind(new InetSocketAddress("127.0.0.1", port));
                return true;
            });
            assertThat(awaitFound("PORT_TAKEN", "node2").path("evidence").asText())
                    .contains("java");
        }
        program.succeed("node", "start", "node2");
        awaitGone("PORT_TAKEN");
    }

    @Test
    @Tag("weekly-processes")
    void shouldDetectUnsuitableSettings() throws Exception {
        startPlayground();
        program.succeed(
                "config",
                "apply",
                "--set",
                "wal.compaction_enabled=false",
                "--set",
                "cache.max_size=1",
                "--node",
                "node1",
                "--yes");
        for (int i = 0; i < KEYS; i++) {
            program.succeed("kv", "put", "key" + i, "value");
        }
        JsonNode differ = awaitFound("SETTINGS_DIFFER", null);
        assertThat(differ.path("evidence").asText()).isEqualTo("the nodes differ in cache.max_size");
        assertThat(differ.path("remedy").asText()).endsWith("config apply --set cache.max_size=10000 --node node1");
        followRemedy(awaitFound("COMPACTION_OFF", null));
        awaitGone("COMPACTION_OFF");

        followRemedy(whileReading(() -> awaitFound("CACHE_HIT_RATE", "node1")));
        whileReading(() -> {
            awaitGone("CACHE_HIT_RATE");
            return null;
        });
    }

    private <T> T whileReading(Callable<T> action) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        Thread reader = new Thread(() -> readUntil(stop), "reader");
        reader.start();
        try {
            return action.call();
        } finally {
            stop.set(true);
            reader.join();
        }
    }

    private void readUntil(AtomicBoolean stop) {
        try (AgentClient client = AgentClient.of(
                Context.of("reader", List.of(program.agents().get("node1"))), Optional.empty(), TIMEOUT)) {
            for (int i = 0; !stop.get(); i++) {
                client.read(("key" + i % KEYS).getBytes(StandardCharsets.UTF_8), false);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("weekly-processes")
    void shouldRemedyFailingAndDamagedSnapshots() throws Exception {
        startPlayground();
        program.succeed("kv", "put", "kept", "value");
        try (SmallDisk full = SmallDisk.at(data("node3").resolve("snapshots"), 4)) {
            full.fill();
            assertThat(program.ctl("snapshot", "create", "--node", "node3").code())
                    .isNotEqualTo(ExitCode.OK);
        }
        followRemedy(awaitFound("SNAPSHOTS_FAIL", "node3"));
        awaitGone("SNAPSHOTS_FAIL");
        damageSnapshot("node3");

        followRemedy(awaitFound("SNAPSHOT_DAMAGED", "node3"));

        awaitGone("SNAPSHOT_DAMAGED");
        assertThat(program.succeed("kv", "get", "kept").out()).startsWith("value");
    }

    /** Flips a bit in a snapshot file that the live database does not share. */
    private void damageSnapshot(String node) throws IOException {
        try (Stream<Path> files = Files.walk(data(node).resolve("snapshots"))) {
            Path file = files.filter(path -> path.getFileName().toString().startsWith("OPTIONS"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.delete(file);
            Files.write(file, bytes);
        }
    }

    private Path data(String node) {
        return home.resolve(".local/state/raftkvctl/playgrounds/playground/" + node + "/data");
    }

    /** The client certificate, the member certificate and the operator's token all expire in three days. */
    @Test
    @Tag("weekly-processes")
    void shouldWarnBeforeCertificateOrTokenExpires() throws Exception {
        List<Integer> ports = FreePortFinder.choose(2);
        String url = "https://127.0.0.1:" + ports.get(0);
        Path token = home.resolve("token");
        program = new KillableCtl(home, new Random());
        program.succeed(
                "context",
                "add",
                "secure",
                "--endpoints",
                url,
                "--ca",
                home.resolve("node.pem").toString());
        issueCertificates(3);
        Process agent = startSecuredAgent(ports);
        try {
            writeToken(token, 3);
            Set<String> expiring = Set.of(
                    "your token", "the certificate " + home + "/node.pem", "the certificate " + home + "/member.pem");
            Await.that(
                    "all of them end soon", TIMEOUT, () -> expiringSoon(token).equals(expiring));

            issueCertificates(300);
            writeToken(token, 300);
            agent.destroy();
            agent.waitFor();
            agent = startSecuredAgent(ports);
            Await.that("nothing is wrong", TIMEOUT, () -> doctor(token).code() == ExitCode.OK);
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }

    private void issueCertificates(int days) throws Exception {
        CertificateGenerator maker = TestAuthority.days(-365, days);
        IssuedCertificate authority = maker.authority("CA");
        IssuedCertificate node = maker.issueNode(authority, "node", List.of("127.0.0.1"));
        Files.writeString(home.resolve("node.key"), PemFiles.text(node.key()));
        Files.writeString(
                home.resolve("node.pem"), PemFiles.text(node.certificate()) + PemFiles.text(authority.certificate()));
        Files.copy(home.resolve("node.pem"), home.resolve("member.pem"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static void writeToken(Path file, int days) throws IOException {
        long end = Instant.now().plus(Duration.ofDays(days)).getEpochSecond();
        Files.writeString(file, Tokens.until("admin", end));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private Process startSecuredAgent(List<Integer> ports) throws IOException {
        Path configuration =
                Files.writeString(home.resolve("config.yaml"), """
                server: {http_addr: "127.0.0.1:%d"}
                storage: {data_dir: %s/data}
                tls: {enabled: true, certificate: %2$s/node.pem, key: %2$s/node.key, ca: %2$s/node.pem}
                auth: {enabled: true}
                raft:
                  enabled: true
                  bootstrap: true
                  node_id: node1
                  raft_addr: "127.0.0.1:%3$d"
                  tls: {enabled: true, certificate: %2$s/member.pem, key: %2$s/node.key, ca: %2$s/member.pem}
                """.formatted(ports.get(0), home, ports.get(1)));
        ProcessBuilder builder = new ProcessBuilder(
                KillableCtl.AGENT.resolve("bin/raftkv-agent").toString(), "--config", configuration.toString());
        builder.environment().put("RAFTKV_JWT_SECRET", Tokens.SECRET);
        return builder.redirectErrorStream(true)
                .redirectOutput(home.resolve("agent.log").toFile())
                .start();
    }

    private CtlRun doctor(Path token) {
        return program.ctl("doctor", "--context", "secure", "--token-file", token.toString(), "-o", "json");
    }

    private Set<String> expiringSoon(Path token) throws IOException {
        return findings(doctor(token)).stream()
                .map(finding -> finding.path("evidence").asText().replaceFirst(" expires in .*", ""))
                .collect(Collectors.toSet());
    }

    private List<JsonNode> findings() throws IOException {
        return findings(program.ctl("doctor", "-o", "json", "--timeout", "10s"));
    }

    private static List<JsonNode> findings(CtlRun run) throws IOException {
        List<JsonNode> findings = new ArrayList<>();
        Json.mapper().readTree(run.out()).path("findings").forEach(findings::add);
        return findings;
    }

    private Optional<JsonNode> find(String code) throws IOException {
        return findings().stream()
                .filter(finding -> finding.path("code").asText().equals(code))
                .findFirst();
    }

    private JsonNode awaitFound(String code, String node) throws Exception {
        JsonNode[] found = {null};
        Await.that(code + " is found", TIMEOUT, () -> {
            found[0] = find(code).orElse(null);
            return found[0] != null;
        });
        assertThat(found[0].path("node").asText(null)).isEqualTo(node);
        return found[0];
    }

    private void awaitGone(String code) throws Exception {
        Await.that(code + " is gone", TIMEOUT, () -> find(code).isEmpty());
    }

    private void followRemedy(JsonNode finding) {
        String remedy = finding.path("remedy").asText();
        Matcher commands = COMMAND.matcher(remedy);
        int count = 0;
        while (commands.find()) {
            List<String> line =
                    new ArrayList<>(List.of(commands.group(1).strip().split(" +")));
            if (!List.of("start", "logs").contains(line.get(1))) {
                line.add("--yes");
            }
            program.succeed(line.toArray(String[]::new));
            count++;
        }
        assertThat(count).as("commands in: " + remedy).isPositive();
    }
}

package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the agent from the ARM64 package under QEMU, which does not emulate ARM's weaker memory ordering. The test needs
 * the packages like the other lab tests, but no systemd host.
 */
@Tag("release-platforms")
final class LabArm64IT {
    private static final Path ARM64_JAVA = Path.of(System.getenv("HOME"), ".cache/raftkv/arm64-java");
    private static final String AGENT = "usr/lib/raftkv-agent/bin/raftkv-agent";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(8);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @TempDir
    private Path home;

    @Test
    void shouldServeRequestsAndRestoreBackupsAcrossArchitectures() throws Exception {
        assertThat(ARM64_JAVA.resolve("bin/java"))
                .as("run packaging/prerequisites platforms")
                .isExecutable();
        Path amd64 = unpack("amd64");
        TestNode node = cluster.newNode("node1").set("raft.enabled", "false").set("raft.election_timeout", "10s");

        start(node.running(amd64));
        write(node, "amd64");
        backUpAndRestore(node, "amd64.tar.gz");

        start(node.running(unpack("arm64")).setEnvironment("JAVA_HOME", ARM64_JAVA.toString()));
        assertThat(Files.readString(Path.of("/proc/" + node.pid() + "/maps"))).contains("librocksdbjni-linux-aarch64");
        assertWritten(node, "amd64");
        write(node, "arm64");
        assertWritten(node, "arm64");
        backUpAndRestore(node, "arm64.tar.gz");

        start(node.running(amd64).setEnvironment("JAVA_HOME", null));
        assertWritten(node, "amd64");
        assertWritten(node, "arm64");
    }

    @Test
    void shouldLoadTheNativeCryptography() throws Exception {
        cluster.shell(
                "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node1 -keyout node.pem -out - >node.crt; cat node.crt >>node.pem");
        String pem = cluster.home().resolve("node.pem").toAbsolutePath().toString();
        TestNode node = cluster.newNode("node1")
                .set("raft.enabled", "false")
                .set("tls.enabled", "true")
                .set("tls.certificate", pem)
                .set("tls.key", pem)
                .running(unpack("arm64"))
                .setEnvironment("JAVA_HOME", ARM64_JAVA.toString())
                .launch();

        node.await(
                "has started", START_TIMEOUT, () -> Files.readString(node.log()).contains("agent started"));

        assertThat(Files.readString(node.log())).contains("tls uses native cryptography");
    }

    private Path unpack(String architecture) throws Exception {
        Path root = home.resolve(architecture);
        String file = Lab.built("raftkv-agent_*_" + architecture + ".deb").toString();
        run("dpkg-deb", "--extract", file, root.toString());
        return root.resolve(AGENT);
    }

    private static void start(TestNode node) {
        node.launch().await("is ready", START_TIMEOUT, () -> node.get("/ready").status() == 200);
    }

    private static void write(TestNode node, String architecture) throws IOException {
        assertThat(node.put(architecture, "written on " + architecture).status())
                .isEqualTo(201);
    }

    private static void assertWritten(TestNode node, String architecture) {
        assertThat(node.getServed("/keys/" + architecture).text()).isEqualTo("written on " + architecture);
    }

    /** Leaves the node stopped, with a data directory that contains only what the backup had. */
    private void backUpAndRestore(TestNode node, String archive) throws Exception {
        String ctl = Lab.PROJECT.resolve("ctl/target/dist/bin/raftkvctl").toString();
        String endpoints = "--endpoints=" + node.url("");
        run(ctl, "backup", "create", archive, endpoints, "--timeout=3m");
        node.kill9().wipe();
        run(ctl, "restore", "run", archive, "--data-dir=" + node.data(), endpoints, "--yes");
    }

    private void run(String... command) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
        builder.environment().keySet().retainAll(Set.of("PATH", "JAVA_HOME"));
        builder.environment().put("HOME", home.toString());
        builder.environment()
                .put("RAFTKV_AGENT", home.resolve("amd64").resolve(AGENT).toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s", output).isZero();
    }
}

package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.OpenPorts;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.faults.NodeNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts a node in each documented way that needs no package, and connects to all of its ports from another network namespace.
 * {@code LabDefaultAccessIT} and {@code LabComposeIT} do the same for the packages and the image.
 */
final class DefaultAccessIT {
    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String SOLE_VOTER = "raftkv-agent --data-dir data --set raft.enabled=true --bootstrap";

    @TempDir
    private Path home;

    private NodeNetwork network;
    private final List<Process> agents = new ArrayList<>();

    @BeforeEach
    void createNamespaces() {
        network = NodeNetwork.of(List.of("node", "remote"));
    }

    @AfterEach
    void stop() throws Exception {
        for (Process agent : agents) {
            agent.destroyForcibly().waitFor();
        }
        network.close();
    }

    @Test
    void shouldServeOnlyLocalClientsAfterTheReadmesCommands() throws Exception {
        List<String> commands = Files.readString(PROJECT.resolve("README.md"))
                .split("Or run a single server.*\n\n```bash\n|\n```\n\nFor production")[1]
                .lines()
                .toList();
        start(commands.get(0).replace("/tmp/raftkv", "data"));

        assertThat(run("node", String.join("\n", commands.subList(1, commands.size()))))
                .endsWith("hello");
        assertThat(run("node", "raftkvctl kv get greeting && raftkvctl backup create local.tar.gz >/dev/null"))
                .isEqualTo("hello");
        assertThat(run("node", "curl -s -H 'Host: rebound.example.com' http://localhost:8080/keys/greeting"))
                .contains("FORBIDDEN");
        assertThat(openPorts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "start-service --config \"$PROJECT\"/packaging/config/config.yaml --data-dir data",
                SOLE_VOTER + " --set etcd.addr=:2379",
                "env RAFTKV_JWT_SECRET=0123456789abcdef0123456789abcdef " + SOLE_VOTER
                        + " --set etcd.addr=:2379 --set auth.enabled=true"
            })
    void shouldAdmitNoClientWithoutCredentials(String command) throws Exception {
        start(command);

        assertThat(openPorts()).isEmpty();
    }

    @Test
    void shouldAdmitNoClientToAPlayground() throws Exception {
        try {
            run("node", "raftkvctl playground start --nodes 1 --etcd --consul");

            assertThat(openPorts()).isEmpty();
        } finally {
            run("node", "raftkvctl playground stop");
        }
    }

    @Test
    void shouldAdmitAnyClientToExplicitAddresses() throws Exception {
        start(SOLE_VOTER + " --http-addr 0.0.0.0:8080 --raft-addr 0.0.0.0:7000 --set etcd.addr=0.0.0.0:2379");

        assertThat(openPorts()).containsExactlyInAnyOrder(8080, 7000, 2379);
    }

    @Test
    void shouldMakeAContainersNodeChooseItsAddressButStillSignTokens() throws Exception {
        String image = "export KVSTORE_CONTAINER=1 config=\"$PROJECT\"/packaging/container/config.yaml; ";

        assertThat(run("node", image + "! timeout 60 raftkv-agent --config \"$config\" --data-dir data 2>&1"))
                .contains("outside the container", "server.http_addr=0.0.0.0:8080");
        assertThat(run(
                        "node",
                        image + "RAFTKV_JWT_SECRET=" + "s".repeat(32)
                                + " raftkv-agent token eva --role read --config \"$config\""))
                .startsWith("ey");
    }

    @Test
    void shouldNeverRunOnLoopbackWithAnotherMember() throws Exception {
        String join =
                "curl -s -H 'Content-Type: application/json' http://localhost:8080/cluster/join -d '{\"node_id\":\"other\",\"addr\":\""
                        + network.address("remote") + ":7000\"}'";
        String agent = SOLE_VOTER + " --http-addr 0.0.0.0:8080";
        Process alone = start(agent);
        assertThat(run("node", join)).contains("CONFLICT", "raft.raft_addr=0.0.0.0:7000");
        alone.destroy();
        alone.waitFor();

        Process reachable = start(agent + " --raft-addr 0.0.0.0:7000");
        assertThat(run("node", join)).contains("Nonvoter");
        reachable.destroy();
        reachable.waitFor();

        assertThat(run("node", "! timeout 60 " + agent + " 2>&1"))
                .contains("refused to start", "raftkvctl runbook show access", "raft.raft_addr=0.0.0.0:7000");
    }

    private List<Integer> openPorts() throws Exception {
        return OpenPorts.of(script -> run("node", script), network.address("node"), script -> run("remote", script));
    }

    private Process start(String command) throws Exception {
        Path log = home.resolve("agent.log");
        Process agent = shell("node", "exec " + command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        agents.add(agent);
        Await.that("the agent is ready", TIMEOUT, () -> {
            assertThat(agent.isAlive()).as(Files.readString(log)).isTrue();
            return run("node", "! curl -sfo /dev/null http://localhost:8080/ready || echo ready")
                    .contains("ready");
        });
        return agent;
    }

    private String run(String namespace, String script) throws IOException, InterruptedException {
        Path out = home.resolve("out");
        Path err = home.resolve("err");
        Process shell = shell(namespace, script)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        assertThat(shell.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(script)
                .isTrue();
        assertThat(shell.exitValue())
                .as("%s: %s", script, Files.readString(err))
                .isZero();
        return Files.readString(out);
    }

    private ProcessBuilder shell(String namespace, String script) {
        List<String> command = new ArrayList<>(network.launcher(namespace));
        command.addAll(List.of("bash", "-c", script));
        ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(?i)RAFTKV.*|XDG_.*|.*_proxy"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("PROJECT", PROJECT.toString());
        builder.environment().put("JAVA_OPTS", TestNode.JAVA_OPTS + " -Draftkv.foundingMillis=0");
        builder.environment()
                .put(
                        "PATH",
                        "%1$s/agent/target/dist/bin:%1$s/ctl/target/dist/bin:%2$s"
                                .formatted(PROJECT, System.getenv("PATH")));
        return builder;
    }
}

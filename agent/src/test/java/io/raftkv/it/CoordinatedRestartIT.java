package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.AgentExitCode;
import io.raftkv.auth.Tokens;
import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests {@code raftkv-agent in-turn}, which the packages run after an update. It runs a restart command once the
 * cluster can spare the node, one node at a time. The test acts as the service manager.
 */
@Tag("weekly-processes")
final class CoordinatedRestartIT {
    private static final Duration SOON = Duration.ofMinutes(2);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final List<Process> started = new ArrayList<>();

    /**
     * A running {@code in-turn} process. Its restart command creates the request file, and exits once that is deleted.
     */
    private record PendingRestart(TestNode node, Process process, Path request) {
        boolean hasItsTurn() {
            return Files.exists(request);
        }

        String output() throws IOException {
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private PendingRestart launchInTurn(TestNode node, String wait) throws IOException {
        Path request = cluster.home().resolve(node.id() + ".restart");
        ProcessBuilder builder = new ProcessBuilder(
                        TestNode.binaries().resolve("raftkv-agent").toString(),
                        "in-turn",
                        "--pid=" + node.pid(),
                        "--wait=" + wait,
                        "--",
                        "sh",
                        "-c",
                        "touch \"$0\"; while [ -e \"$0\" ]; do sleep 0.1; done",
                        request.toString())
                .redirectErrorStream(true);
        builder.environment().put("JAVA_OPTS", TestNode.JAVA_OPTS);
        Process process = builder.start();
        started.add(process);
        return new PendingRestart(node, process, request);
    }

    @AfterEach
    void endCommands() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    void shouldSerializeConcurrentRestartsOfOldAgentsWithAuthEnabled() throws Exception {
        cluster.configureNewNodes(
                node -> node.set("auth.enabled", "true").setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET));
        cluster.configureNewNodes(node -> node.running(ReleasedAgent.latest().program()));
        List<PendingRestart> waiting = new ArrayList<>();
        for (TestNode node : cluster.voters(3)) {
            waiting.add(launchInTurn(node, "5m"));
        }

        while (!waiting.isEmpty()) {
            PendingRestart next = Await.until(
                    "a turn",
                    SOON,
                    () -> waiting.stream()
                            .filter(PendingRestart::hasItsTurn)
                            .findFirst()
                            .orElse(null));
            waiting.remove(next);
            next.node().terminate();
            // Like a service manager, the restart command returns before the agent serves.
            next.node().running(TestNode.binaries().resolve("raftkv-agent")).launch();
            Files.delete(next.request());
            Await.that(
                    "the turn ends or another begins",
                    SOON,
                    () -> !next.process().isAlive() || waiting.stream().anyMatch(PendingRestart::hasItsTurn));
            assertThat(next.node().get("/ready").status())
                    .as("the turn lasts until the node serves")
                    .isEqualTo(200);
            assertThat(next.process().waitFor()).as(next.output()).isZero();
        }
    }

    @Test
    void shouldNotRestartNodeThatIsNeededForQuorumOrLostItsFiles() throws Exception {
        cluster.voters(3);
        TestNode down = cluster.awaitFollower().kill9();
        TestNode needed = cluster.awaitFollower();

        PendingRestart refused = launchInTurn(needed, "2s");

        assertThat(refused.output())
                .contains("its old process is still running", down.id() + " is down or behind")
                .contains("raftkvctl node restart " + needed.id());
        assertThat(refused.process().waitFor()).isEqualTo(AgentExitCode.REFUSED.value());

        new LocalDisk().deleteTree(needed.data().resolve("raft"));
        Await.that(
                "the node reports its missing files",
                SOON,
                () -> needed.get("/health").text().contains("FILES_MISSING"));
        PendingRestart lastCopy = launchInTurn(needed, "5m");

        assertThat(lastCopy.output()).contains("was not restarted", "do not restart it");
        assertThat(lastCopy.process().waitFor()).isEqualTo(AgentExitCode.REFUSED.value());
    }

    @Test
    void shouldRestartSingleNodeImmediately() throws Exception {
        PendingRestart alone = launchInTurn(cluster.single(), "5m");

        Await.that("its turn", SOON, alone::hasItsTurn);
        Files.delete(alone.request());

        assertThat(alone.output()).isEmpty();
        assertThat(alone.process().waitFor()).isZero();
    }
}

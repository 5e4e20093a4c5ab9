package io.raftkv.ctl.feature.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests how a playground, a disposable local cluster, manages its processes. The agent is a script that sleeps. */
final class PlaygroundTest {
    @TempDir
    Path temporary;

    private Path directory;
    private Playground playground;

    @BeforeEach
    void createPlayground() throws IOException {
        Path agent = temporary.resolve("agent");
        Files.writeString(agent, "#!/bin/sh\necho started \"$@\" secret=$RAFTKV_JWT_SECRET\nexec sleep 600\n");
        Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwxr-xr-x"));
        directory = temporary.resolve("playground");
        playground = Playground.create(directory, "test", agent, 3);
    }

    @AfterEach
    void removePlayground() throws Exception {
        playground.remove();
    }

    @Test
    void shouldRunOneProcessPerNode() throws Exception {
        startAll();

        assertThat(playground.nodeStatuses())
                .extracting(PlaygroundNodeStatus::state)
                .containsOnly(PlaygroundNodeState.RUNNING);
        assertThat(playground.nodeStatuses())
                .extracting(PlaygroundNodeStatus::pid)
                .doesNotContainNull()
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldBeFoundAgainByALaterCommand() throws Exception {
        startAll();

        Playground again = Playground.find(directory).orElseThrow();

        assertThat(again.nodeStatuses()).isEqualTo(playground.nodeStatuses());
    }

    @Test
    void shouldKeepItsDirectoryWhenItIsSelectedByName() throws Exception {
        Map<String, String> environment = Map.of("HOME", temporary.toString());
        CommandLine.populateCommand(new PlaygroundSelectionOptions(), "--dir", directory.toString())
                .register(environment);

        Playground found =
                CommandLine.populateCommand(new PlaygroundSelectionOptions()).require(environment);

        assertThat(found.directory()).isEqualTo(directory);
    }

    @Test
    void shouldBeFoundByTheDataDirectoryOfANode() throws Exception {
        Path data = Path.of(playground.nodeStatuses().get(1).dataDir());

        Playground found = Playground.findByDataDirectory(data).orElseThrow();
        found.start(found.node("node2"));
        assertThat(playground.nodeStatuses().get(1).state()).isEqualTo(PlaygroundNodeState.RUNNING);
        found.stop(List.of(found.node("node2")));
        assertThat(playground.nodeStatuses().get(1).state()).isEqualTo(PlaygroundNodeState.DOWN);

        assertThat(Playground.findByDataDirectory(temporary)).isEmpty();
    }

    @Test
    void shouldReturnEmptyForMissingPlayground() throws Exception {
        assertThat(Playground.find(temporary.resolve("elsewhere"))).isEmpty();
    }

    @Test
    void shouldKillOneNodeAndStartItAgain() throws Exception {
        startAll();
        long before = pid("node2");

        playground.kill(playground.node("node2"));
        assertThat(states())
                .containsExactly(PlaygroundNodeState.RUNNING, PlaygroundNodeState.DOWN, PlaygroundNodeState.RUNNING);

        playground.start(playground.node("node2"));
        assertThat(states()).containsOnly(PlaygroundNodeState.RUNNING);
        assertThat(pid("node2")).isNotEqualTo(before);
    }

    @Test
    void shouldNotStartAlreadyRunningNode() throws Exception {
        startAll();
        long before = pid("node1");

        playground.start(playground.node("node1"));

        assertThat(pid("node1")).isEqualTo(before);
    }

    @Test
    void shouldCompleteAnInterruptedStopBeforeStarting() throws Exception {
        // This agent is still running after the first SIGTERM, and exits at the second.
        Files.writeString(temporary.resolve("agent"), """
                #!/bin/sh
                trap 'trap - TERM; touch signaled' TERM
                touch started
                while :; do sleep 0.1; done
                """);
        PlaygroundNode node = playground.node("node1");
        NodeDirectory files = playground.filesOf(node);
        playground.start(node);
        Await.that(
                "the agent starts",
                Duration.ofSeconds(30),
                () -> Files.exists(files.path().resolve("started")));
        long before = pid("node1");
        new AgentProcess(files).terminate();
        Await.that(
                "the agent is signaled",
                Duration.ofSeconds(30),
                () -> Files.exists(files.path().resolve("signaled")));

        playground.start(node);

        assertThat(pid("node1")).isNotEqualTo(before);
        assertThat(files.isStopping()).isFalse();
    }

    @Test
    void shouldStopANodeWhoseDirectoryWasDeleted() throws Exception {
        Files.writeString(temporary.resolve("agent"), "#!/bin/sh\ntouch started\nwhile :; do sleep 0.1; done\n");
        PlaygroundNode node = playground.node("node1");
        Path directory = playground.filesOf(node).path();
        playground.start(node);
        Await.that("the agent starts", Duration.ofSeconds(30), () -> Files.exists(directory.resolve("started")));
        ProcessIdentity agent = ProcessIdentity.of(pid("node1")).orElseThrow();
        new LocalDisk().deleteTree(directory);

        playground.stop(List.of(node));

        assertThat(agent.state()).isEmpty();
    }

    @Test
    void shouldPauseAndResume() throws Exception {
        startAll();

        playground.pause(playground.node("node3"));
        awaitState("node3", PlaygroundNodeState.PAUSED);

        playground.resume(playground.node("node3"));
        awaitState("node3", PlaygroundNodeState.RUNNING);
    }

    @Test
    void shouldStopAPausedNodeToo() throws Exception {
        startAll();
        playground.pause(playground.node("node3"));

        playground.stop(playground.nodes());

        assertThat(states()).containsOnly(PlaygroundNodeState.DOWN);
    }

    @Test
    void shouldLeaveNothingBehind() throws Exception {
        startAll();
        List<Long> pids = playground.nodeStatuses().stream()
                .map(PlaygroundNodeStatus::pid)
                .toList();

        playground.remove();

        assertThat(directory).doesNotExist();
        assertThat(pids)
                .noneMatch(
                        pid -> ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false));
    }

    @Test
    void shouldKeepUnrelatedFilesOnRemoval() throws Exception {
        Files.writeString(directory.resolve("notes.txt"), "mine");

        playground.remove();

        assertThat(directory).isDirectoryContaining("glob:**notes.txt");
        assertThat(directory.toFile().list()).containsExactly("notes.txt");
    }

    @Test
    void shouldStartNothingOnceItIsBeingRemoved() throws Exception {
        playground.remove();

        assertThatThrownBy(this::startAll).hasMessageContaining("interrupted");
    }

    @Test
    void shouldRejectNonEmptyDirectory() throws Exception {
        Path full = Files.createDirectory(temporary.resolve("full"));
        Files.writeString(full.resolve("precious"), "data");

        assertThatThrownBy(() -> Playground.create(full, "test", Path.of("/bin/true"), 1))
                .isInstanceOf(CtlException.class)
                .hasMessageContaining("not empty");
    }

    @Test
    void shouldNeverSignalProcessWithReusedPid() throws Exception {
        Process unrelated = new ProcessBuilder("sleep", "600").start();
        try {
            ProcessIdentity real = ProcessIdentity.of(unrelated.pid()).orElseThrow();
            playground
                    .filesOf(playground.node("node1"))
                    .record(new ProcessIdentity(real.pid(), real.startTicks() - 1, real.bootId()));

            playground.kill(playground.node("node1"));
            playground.stop(playground.nodes());

            assertThat(unrelated.isAlive()).isTrue();
        } finally {
            unrelated.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldConfigureOneBootstrapNodeAndJoinAddresses() throws Exception {
        PlaygroundNode first = playground.node("node1");
        PlaygroundNode second = playground.node("node2");

        assertThat(playground.filesOf(first).config())
                .content()
                .contains("bootstrap: true", "join_addr: [\"" + second.url() + "\", ");
        assertThat(playground.filesOf(second).config())
                .content()
                .contains("bootstrap: false", "join_addr: [\"" + first.url() + "\", ");
    }

    /** A fenced node never becomes ready. */
    @Test
    void shouldNotWaitForFencedNode() throws Exception {
        startAll();
        try (FakeCluster cluster = FakeCluster.of(1)) {
            cluster.node(1).replaying(1, 2);
            cluster.node(1).degrade("superseded: the cluster is in epoch 9. To let it in again: read a page");
            int port = URI.create(cluster.node(1).url()).getPort();
            ReadinessWaiter readiness = new ReadinessWaiter(playground, Duration.ofSeconds(30));

            assertThatThrownBy(() -> readiness.await(new PlaygroundNode("node1", port, 1)))
                    .isInstanceOfSatisfying(
                            CtlException.class,
                            refused ->
                                    assertThat(refused.remedy().orElseThrow()).contains("raftkvctl replace node1"))
                    .hasMessageEndingWith("is running but is fenced: superseded: the cluster is in epoch 9");
        }
    }

    private void startAll() throws IOException {
        for (PlaygroundNode node : playground.nodes()) {
            playground.start(node);
        }
    }

    private List<PlaygroundNodeState> states() throws IOException {
        return playground.nodeStatuses().stream()
                .map(PlaygroundNodeStatus::state)
                .toList();
    }

    private long pid(String id) throws IOException {
        return playground.nodeStatuses().stream()
                .filter(view -> view.id().equals(id))
                .findFirst()
                .orElseThrow()
                .pid();
    }

    private void awaitState(String id, PlaygroundNodeState expected) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        while (playground.stateOf(playground.node(id)) != expected) {
            assertThat(System.nanoTime()).as("%s becomes %s", id, expected).isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}

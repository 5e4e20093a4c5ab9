package io.raftkv.ctl.feature.restore.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.run.RestoreSteps;
import io.raftkv.ctl.testing.SimulatedCluster;
import io.raftkv.datadir.DataLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a restored cluster starts: node1 bootstraps the new epoch, and the other nodes join it. */
final class NewEpochStarterTest {
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);
    /** Much shorter than all polls together, so a wait succeeds only if progress extends it. */
    private static final Duration STALL_TIMEOUT = Duration.ofMillis(100);

    private static final int POLLS = 12;

    @TempDir
    private Path directory;

    private final List<String> events = Collections.synchronizedList(new ArrayList<>());
    private int pollsUntilReady;
    private boolean replays = true;
    private boolean startFails;
    private boolean receiving;
    private long joinerEpoch = 1;

    private final class RecordingNode implements ManagedNode, HostService {
        private final String id;

        RecordingNode(String id) {
            this.id = id;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public String http() {
            return "http://" + id;
        }

        @Override
        public Path dataDirectory() {
            return directory.resolve(id);
        }

        @Override
        public HostService service() {
            return this;
        }

        @Override
        public AgentInstaller software() {
            throw new UnsupportedOperationException("it has none");
        }

        @Override
        public NodeFileAccess files() {
            return NodeFileAccess.LOCAL;
        }

        @Override
        public boolean isReady() {
            events.add("poll " + id);
            return receiving ? id.equals("node1") : --pollsUntilReady < 0;
        }

        @Override
        public Optional<NodeProgress> progress() {
            long applied = replays ? POLLS - pollsUntilReady : 1;
            return Optional.of(new NodeProgress(Optional.of(id.equals("node1") ? 1 : joinerEpoch), applied, POLLS, 0));
        }

        @Override
        public DrainResponse drain(Duration timeout, Consumer<DrainResponse> progress) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void undrain() {}

        @Override
        public void start(Duration timeout) {
            events.add("start " + id);
            if (startFails) {
                throw new CtlException(ExitCode.FAILURE, "too many open files");
            }
        }

        @Override
        public void stop(Duration timeout) {}

        @Override
        public ServiceStatus status() {
            return startFails
                    ? new ServiceStatus(ServiceState.STARTING, Optional.empty(), "activating (auto-restart)")
                    : new ServiceStatus(ServiceState.RUNNING, Optional.empty(), "running");
        }

        @Override
        public void log(LogQuery query, Consumer<String> lines) {}
    }

    private NewEpochStarter newStarter() throws IOException {
        List<ManagedNode> nodes = new ArrayList<>();
        List<DataLocation> locations = new ArrayList<>();
        for (String id : List.of("node1", "node2", "node3")) {
            Path aside = directory.resolve(id + ".backup.1");
            Files.createDirectories(aside);
            nodes.add(new RecordingNode(id));
            locations.add(new DataLocation(directory.resolve(id), Optional.of(aside), "9f2c"));
        }
        Timeouts timeouts = new Timeouts(
                LONG_TIMEOUT, LONG_TIMEOUT, STALL_TIMEOUT, LONG_TIMEOUT, STALL_TIMEOUT.dividedBy(3), false);
        return new NewEpochStarter(
                new NodeGroup(SimulatedCluster.calm(1, 3).withTimeouts(timeouts), nodes),
                locations,
                StartGuard.Purpose.RESTORE,
                index -> {});
    }

    private static void start(NewEpochStarter starter, int node, ProgressListener listener) throws IOException {
        new StartInNewEpochStep("start", starter, node).execute(listener);
    }

    @Test
    void shouldBootstrapOneNodeAndJoinOthers() throws IOException {
        NewEpochStarter starter = newStarter();
        start(starter, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE);
        start(starter, 1, ProgressListener.NONE);
        assertThat(events).containsExactly("start node1", "poll node1", "start node2", "poll node2");
        assertThat(directory.resolve("node2")).isEmptyDirectory();
    }

    /** When a restore is resumed after a power cut, the bootstrap node needs the votes of nodes that have joined. */
    @Test
    void shouldStartExistingVotersTogetherWithBootstrapNode() throws IOException {
        NewEpochStarter starter = newStarter();
        Files.createDirectories(directory.resolve("node2/raft"));
        start(starter, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE);
        assertThat(events)
                .containsExactlyInAnyOrder("start node1", "start node2", "poll node1")
                .endsWith("poll node1");
    }

    /** A failure of this step rolls the restore back, which would hide the writes that the node has accepted. */
    @Test
    void shouldCompleteTheStepIfAProbeFailsAfterTheBootstrapNodeWasReady() throws IOException {
        NewEpochStarter starter = newStarter();
        StartInNewEpochStep step = new StartInNewEpochStep("start", starter, NewEpochStarter.BOOTSTRAP_INDEX);

        step.execute(ProgressListener.NONE);
        pollsUntilReady = Integer.MAX_VALUE;

        assertThat(step.isComplete()).isTrue();
        assertThat(new StartInNewEpochStep("start", starter, NewEpochStarter.BOOTSTRAP_INDEX).isComplete())
                .as("the step of a later process")
                .isFalse();
    }

    @Test
    void shouldWaitWhileBootstrapNodeReplaysLog() throws IOException {
        List<String> notes = new ArrayList<>();
        pollsUntilReady = POLLS;
        start(newStarter(), NewEpochStarter.BOOTSTRAP_INDEX, new ProgressListener() {
            @Override
            public void bytes(long doneBytes, long totalBytes) {}

            @Override
            public void note(String words) {
                notes.add(words);
            }
        });
        assertThat(notes).hasSize(POLLS).startsWith("applying log entry 1 of " + POLLS);
    }

    @Test
    void shouldTimeOutWhenBootstrapNodeMakesNoProgress() throws IOException {
        pollsUntilReady = Integer.MAX_VALUE;
        replays = false;
        NewEpochStarter starter = newStarter();
        assertThatThrownBy(() -> start(starter, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE))
                .isInstanceOfSatisfying(CtlException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(ExitCode.TIMEOUT);
                    assertThat(e.remedy().orElseThrow()).contains("--timeout");
                });
    }

    @Test
    void shouldStopWaitingForAJoiningNodeWhileTheBootstrapNodeIsNotReady() throws IOException {
        pollsUntilReady = Integer.MAX_VALUE;
        NewEpochStarter starter = newStarter();

        assertThatThrownBy(() -> start(starter, 1, ProgressListener.NONE)).hasMessageContaining("waiting for node1");
    }

    @Test
    void shouldReportAFailedStartWhileSystemdWaitsToRetry() throws IOException {
        NewEpochStarter starter = newStarter();
        startFails = true;

        assertThatThrownBy(() -> start(starter, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE))
                .hasMessageContaining("too many open files");
    }

    @Test
    void shouldStartTheNextNodeWhileTheFirstReceivesTheData() throws IOException {
        NewEpochStarter starter = newStarter();
        receiving = true;

        for (int node : List.of(1, 2)) {
            RestoreSteps.joinStep(starter, node).execute(ProgressListener.NONE);
            assertThat(RestoreSteps.joinStep(starter, node).isComplete()).isTrue();
        }

        assertThat(events).contains("start node2", "start node3");
        joinerEpoch = 0;
        assertThat(RestoreSteps.joinStep(starter, 1).isComplete())
                .as("a node in the old epoch")
                .isFalse();
    }
}

package io.raftkv.ctl.feature.restore;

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

final class NewEpochStarterTest {
    private static final Duration ENOUGH = Duration.ofSeconds(20);
    /** Much less than all looks together take. */
    private static final Duration WITHOUT_PROGRESS = Duration.ofMillis(100);

    private static final int LOOKS = 12;

    @TempDir
    private Path directory;

    private final List<String> events = Collections.synchronizedList(new ArrayList<>());
    private int looksUntilReady;
    private boolean replays = true;
    private boolean startFails;
    private boolean receiving;
    private long joinerEpoch = 1;

    private final class Noted implements ManagedNode, HostService {
        private final String id;

        Noted(String id) {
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
            events.add("look at " + id);
            return receiving ? id.equals("node1") : --looksUntilReady < 0;
        }

        @Override
        public Optional<NodeProgress> progress() {
            long applied = replays ? LOOKS - looksUntilReady : 1;
            return Optional.of(new NodeProgress(Optional.of(id.equals("node1") ? 1 : joinerEpoch), applied, LOOKS, 0));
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

    private NewEpochStarter ofThree() throws IOException {
        List<ManagedNode> nodes = new ArrayList<>();
        List<DataLocation> places = new ArrayList<>();
        for (String id : List.of("node1", "node2", "node3")) {
            Path aside = directory.resolve(id + ".backup.1");
            Files.createDirectories(aside);
            nodes.add(new Noted(id));
            places.add(new DataLocation(directory.resolve(id), Optional.of(aside), "9f2c"));
        }
        Timeouts timeouts =
                new Timeouts(ENOUGH, ENOUGH, WITHOUT_PROGRESS, ENOUGH, WITHOUT_PROGRESS.dividedBy(3), false);
        return new NewEpochStarter(
                new NodeGroup(SimulatedCluster.calm(1, 3).withPatience(timeouts), nodes),
                places,
                StartGuard.Purpose.RESTORE,
                index -> {});
    }

    private static void start(NewEpochStarter epoch, int node, ProgressListener listener) throws IOException {
        new StartInNewEpochStep("start", epoch, node).execute(listener);
    }

    @Test
    void shouldBootstrapOneNodeAndJoinOthers() throws IOException {
        NewEpochStarter epoch = ofThree();
        start(epoch, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE);
        start(epoch, 1, ProgressListener.NONE);
        assertThat(events).containsExactly("start node1", "look at node1", "start node2", "look at node2");
        assertThat(directory.resolve("node2")).isEmptyDirectory();
    }

    /** Gone on with after a power cut: a founder that waits alone for a vote that is off never serves. */
    @Test
    void shouldStartExistingVotersTogetherWithBootstrapNode() throws IOException {
        NewEpochStarter epoch = ofThree();
        Files.createDirectories(directory.resolve("node2/raft"));
        start(epoch, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE);
        assertThat(events)
                .containsExactlyInAnyOrder("start node1", "start node2", "look at node1")
                .endsWith("look at node1");
    }

    @Test
    void shouldWaitWhileBootstrapNodeReplaysLog() throws IOException {
        List<String> notes = new ArrayList<>();
        looksUntilReady = LOOKS;
        start(ofThree(), NewEpochStarter.BOOTSTRAP_INDEX, new ProgressListener() {
            @Override
            public void bytes(long doneBytes, long totalBytes) {}

            @Override
            public void note(String words) {
                notes.add(words);
            }
        });
        assertThat(notes).hasSize(LOOKS).startsWith("applying log entry 1 of " + LOOKS);
    }

    @Test
    void shouldTimeOutWhenBootstrapNodeMakesNoProgress() throws IOException {
        looksUntilReady = Integer.MAX_VALUE;
        replays = false;
        NewEpochStarter epoch = ofThree();
        assertThatThrownBy(() -> start(epoch, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE))
                .isInstanceOfSatisfying(CtlException.class, e -> {
                    assertThat(e.exitCode()).isEqualTo(ExitCode.TIMEOUT);
                    assertThat(e.remedy().orElseThrow()).contains("--timeout");
                });
    }

    @Test
    void shouldStopWaitingForAJoiningNodeWhileTheBootstrapNodeIsNotReady() throws IOException {
        looksUntilReady = Integer.MAX_VALUE;
        NewEpochStarter epoch = ofThree();

        assertThatThrownBy(() -> start(epoch, 1, ProgressListener.NONE)).hasMessageContaining("waiting for node1");
    }

    @Test
    void shouldReportAFailedStartWhileSystemdWaitsToRetry() throws IOException {
        NewEpochStarter epoch = ofThree();
        startFails = true;

        assertThatThrownBy(() -> start(epoch, NewEpochStarter.BOOTSTRAP_INDEX, ProgressListener.NONE))
                .hasMessageContaining("too many open files");
    }

    @Test
    void shouldStartTheNextNodeWhileTheFirstReceivesTheData() throws IOException {
        NewEpochStarter epoch = ofThree();
        receiving = true;

        for (int node : List.of(1, 2)) {
            StartInNewEpochStep step = RestoreSteps.joinStep(epoch, node);
            step.execute(ProgressListener.NONE);
            assertThat(step.isComplete()).isTrue();
        }

        assertThat(events).contains("start node2", "start node3");
        joinerEpoch = 0;
        assertThat(RestoreSteps.joinStep(epoch, 1).isComplete())
                .as("a node in the old epoch")
                .isFalse();
    }
}

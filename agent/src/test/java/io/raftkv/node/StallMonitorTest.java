package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.HealthProblem;
import io.raftkv.raft.DiskStall;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngineStub;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests how a leader reacts to a stalled disk or to entries that do not commit. In each test, the leader of three
 * voters has appended entry 11 and committed entry 10, and only one follower has entry 11.
 */
final class StallMonitorTest {
    private static final List<PeerAddress> VOTERS =
            Stream.of("a:1", "b:1", "c:1").map(PeerAddress::parse).toList();

    private final Engine engine = new Engine();
    private boolean peersReportStall;
    private final StallMonitor monitor =
            new StallMonitor(Path.of("/data"), engine, () -> false, peer -> peersReportStall);

    @Test
    void shouldStepDownOnlyIfTheOthersCanCommitAlone() {
        engine.stall = Optional.of(new DiskStall("a WAL write", Duration.ofSeconds(4)));
        assertThat(problemsAfterChecks(3)).containsExactly(HealthProblem.DISK_STALLED);
        assertThat(engine.steppedDown).isFalse();

        engine.slowestMatchIndex = 11;
        peersReportStall = true;
        monitor.check();
        assertThat(engine.steppedDown).isFalse();

        peersReportStall = false;
        monitor.check();
        assertThat(engine.steppedDown).isTrue();
    }

    @Test
    void shouldReportEntriesThatAreNotCommittedButNotAnIdleLeader() {
        assertThat(problemsAfterChecks(StallMonitor.CHECKS_WITHOUT_PROGRESS_MAX - 1))
                .isEmpty();
        assertThat(problemsAfterChecks(1)).containsExactly(HealthProblem.NO_PROGRESS);

        engine.committed = 11;
        assertThat(problemsAfterChecks(100)).isEmpty();
    }

    private List<String> problemsAfterChecks(int checks) {
        for (int i = 0; i < checks; i++) {
            monitor.check();
        }
        return monitor.problems().stream().map(HealthProblem::code).toList();
    }

    private static final class Engine extends RaftEngineStub {
        private Optional<DiskStall> stall = Optional.empty();
        private long committed = 10;
        private long slowestMatchIndex = 10;
        private boolean steppedDown;

        @Override
        public EngineStatus status() {
            return new EngineStatus(
                    EngineRole.LEADER,
                    Optional.of(VOTERS.get(0)),
                    1,
                    committed,
                    committed,
                    11,
                    new Membership(VOTERS, List.of()));
        }

        @Override
        public Map<PeerAddress, PeerProgress> progress() {
            return Map.of(
                    VOTERS.get(1),
                    new PeerProgress(11, 0, false),
                    VOTERS.get(2),
                    new PeerProgress(slowestMatchIndex, 0, false));
        }

        @Override
        public Optional<DiskStall> diskStall() {
            return stall;
        }

        @Override
        public void stepDown() {
            steppedDown = true;
        }
    }
}

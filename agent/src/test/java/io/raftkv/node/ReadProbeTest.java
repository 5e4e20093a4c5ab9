package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.HealthProblem;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngineStub;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests when a follower reports that it cannot serve reads. */
final class ReadProbeTest {
    private static final PeerAddress LEADER = PeerAddress.parse("a:1");

    private Optional<PeerAddress> leader = Optional.of(LEADER);
    private CompletableFuture<Long> read = CompletableFuture.failedFuture(new TimeoutException());
    private final ReadProbe probe = new ReadProbe(new RaftEngineStub() {
        @Override
        public CompletableFuture<Long> readIndex() {
            return read;
        }
    });

    @Test
    void shouldReportLastingFailuresUntilAReadSucceeds() {
        assertThat(problemAfter(ReadProbe.CHECKS_WITHOUT_READ_MAX - 1)).isEmpty();
        assertThat(problemAfter(1)).contains(HealthProblem.READS_FAILING);

        read = CompletableFuture.completedFuture(1L);
        assertThat(problemAfter(2)).isEmpty();
        assertThat(problemAfter(100)).isEmpty();
    }

    @Test
    void shouldReportAReadThatNeverCompletes() {
        read = new CompletableFuture<>();

        assertThat(problemAfter(ReadProbe.CHECKS_WITHOUT_READ_MAX)).contains(HealthProblem.READS_FAILING);
    }

    @Test
    void shouldNotCountTheDurationOfAnElection() {
        leader = Optional.empty();
        assertThat(problemAfter(100)).isEmpty();

        leader = Optional.of(LEADER);
        assertThat(problemAfter(1)).isEmpty();
    }

    private Optional<String> problemAfter(int checks) {
        Membership members = new Membership(List.of(LEADER, PeerAddress.parse("b:1")), List.of());
        for (int i = 0; i < checks; i++) {
            probe.check(new EngineStatus(EngineRole.FOLLOWER, leader, 1, 1, 1, 1, members));
        }
        return probe.problem().map(HealthProblem::code);
    }
}

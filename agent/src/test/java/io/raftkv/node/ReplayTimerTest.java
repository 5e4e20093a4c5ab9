package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.fencing.StoppedEngine;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.RaftEngineStub;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that the WAL replay at startup counts as finished once the log's last index has been applied. */
final class ReplayTimerTest {
    private static final long LAST_LOG_INDEX = 20;

    private final AtomicLong clock = new AtomicLong(100);
    private final List<Long> reportedNanos = new ArrayList<>();
    private long applied;

    @Test
    void shouldReportReplayDurationOnceLogIsApplied() {
        ReplayTimer timer = new ReplayTimer(
                new RaftEngineStub() {
                    @Override
                    public EngineStatus status() {
                        return HelloFixture.status(EngineRole.FOLLOWER, Optional.empty(), applied);
                    }
                },
                LAST_LOG_INDEX,
                new NodeListener() {
                    @Override
                    public void replayed(long durationNanos) {
                        reportedNanos.add(durationNanos);
                    }
                },
                clock::get);
        applied = LAST_LOG_INDEX - 1;
        clock.set(150);
        assertThat(timer.checkFinished()).isFalse();
        assertThat(reportedNanos).isEmpty();

        applied = LAST_LOG_INDEX;
        clock.set(180);
        assertThat(timer.checkFinished()).isTrue();
        assertThat(reportedNanos).containsExactly(80L);
    }

    @Test
    void shouldFinishImmediatelyWithNothingToReplay() {
        ReplayTimer timer =
                new ReplayTimer(new StoppedEngine(3, LAST_LOG_INDEX), LAST_LOG_INDEX, NodeListener.NONE, clock::get);

        assertThat(timer.checkFinished()).isTrue();
    }
}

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

/** The replay ends when everything is applied that was in the log, and not before. */
final class ReplayTimerTest {
    private final AtomicLong clock = new AtomicLong(100);
    private final List<Long> received = new ArrayList<>();
    private long applied;

    @Test
    void shouldReportReplayDurationOnceLogIsApplied() {
        ReplayTimer watch = new ReplayTimer(
                new RaftEngineStub() {
                    @Override
                    public EngineStatus status() {
                        return HelloFixture.status(EngineRole.FOLLOWER, Optional.empty(), applied);
                    }
                },
                20,
                new NodeListener() {
                    @Override
                    public void replayed(long durationNanos) {
                        received.add(durationNanos);
                    }
                },
                clock::get);
        applied = 19;
        clock.set(150);
        assertThat(watch.checkFinished()).isFalse();
        assertThat(received).isEmpty();

        applied = 20;
        clock.set(180);
        assertThat(watch.checkFinished()).isTrue();
        assertThat(received).containsExactly(80L);
    }

    @Test
    void shouldFinishImmediatelyWithNothingToReplay() {
        ReplayTimer watch = new ReplayTimer(new StoppedEngine(3, 20), 20, NodeListener.NONE, clock::get);

        assertThat(watch.checkFinished()).isTrue();
    }
}

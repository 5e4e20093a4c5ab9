package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngineStub;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests that a node counts as caught up only after a successful ReadIndex round. */
final class InitialCatchUpTest {
    private final List<CompletableFuture<Long>> rounds = new ArrayList<>();
    private Optional<PeerAddress> leader = Optional.of(PeerAddress.parse("node2:7000"));

    private final InitialCatchUp catchUp = new InitialCatchUp(new RaftEngineStub() {
        @Override
        public EngineStatus status() {
            return HelloFixture.status(EngineRole.FOLLOWER, leader, 0);
        }

        @Override
        public CompletableFuture<Long> readIndex() {
            CompletableFuture<Long> round = new CompletableFuture<>();
            rounds.add(round);
            return round;
        }
    });

    @Test
    void shouldRepeatTheRoundUntilItSucceeds() {
        assertThat(catchUp.checkFinished()).isFalse();
        assertThat(catchUp.checkFinished()).isFalse();
        assertThat(rounds).hasSize(1);

        rounds.get(0).completeExceptionally(new TimeoutException());
        assertThat(catchUp.checkFinished()).isFalse();
        assertThat(catchUp.isFinished()).isFalse();

        rounds.get(1).complete(7L);
        assertThat(catchUp.checkFinished()).isTrue();
        assertThat(catchUp.isFinished()).isTrue();
    }

    @Test
    void shouldNotTakeAFailedRoundForSuccessWhenTheLeaderIsLost() {
        catchUp.checkFinished();
        rounds.get(0).completeExceptionally(new TimeoutException());
        leader = Optional.empty();

        assertThat(catchUp.checkFinished()).isFalse();
        assertThat(rounds).hasSize(1);
    }
}

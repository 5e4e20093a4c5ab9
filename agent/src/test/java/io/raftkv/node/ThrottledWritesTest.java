package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.node.write.WriteThrottle;
import io.raftkv.raft.Await;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.ProposerOptions;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.RaftEngineStub;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the write path while a slow snapshot throttles writes. The clock stands still, so writes are first delayed and
 * then rejected. Every delayed write must reach the proposer's queue, and no rejected write may.
 */
final class ThrottledWritesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Mutation PUT = new Mutation.Put(Bytes.utf8("k"), Bytes.wrap(new byte[1 << 20]));

    private final WriteThrottle throttle = new WriteThrottle(TIMEOUT, () -> 0, () -> {});

    private final RaftEngine engine = new RaftEngineStub() {
        @Override
        public EngineStatus status() {
            return new EngineStatus(
                    EngineRole.LEADER, Optional.empty(), 1, 1, 1, 1, new Membership(List.of(), List.of()));
        }
    };

    /** Queues commands without ever proposing them. */
    private final Proposer proposer = Proposer.onDemand(
            engine,
            new ProposerOptions(true, 10, 1000, TIMEOUT, 1000),
            () -> 0,
            () -> null,
            () -> 0,
            (commands, bytes) -> commands.size(),
            () -> {});

    private final ReplicatedKvService service = new ReplicatedKvService(
            engine,
            new CommandSubmitter(proposer, version -> Optional.empty(), failure -> null, TIMEOUT),
            throttle,
            null,
            null,
            Optional::empty,
            () -> false,
            Optional::empty,
            new LeaderTracker(engine, new MemberRecordCache()),
            Runnable::run,
            client -> Runnable::run,
            TIMEOUT);

    @Test
    void shouldProposeDelayedWritesAndNeverRejectedWrites() {
        throttle.snapshotStarted(1);
        // Only a rejected write completes, because nothing is ever committed.
        int admitted = 0;
        while (admitted < 500
                && !service.write(List.of(), List.of(PUT), new RequestTrace()).isDone()) {
            admitted++;
        }
        Command write = new Command.Write(KeyNamespace.DATA, List.of(), List.of(PUT));

        assertThat(service.propose(write, true, new RequestTrace())).isCompletedExceptionally();
        assertThatThrownBy(service.propose(write, true, new RequestTrace())::join)
                .cause()
                .isInstanceOfSatisfying(
                        ApiException.class, error -> assertThat(error.code()).isEqualTo(ErrorCode.OVERLOADED));
        int expected = admitted;
        Await.until("all admitted writes are queued", () -> proposer.queued() == expected);
    }
}

package io.raftkv.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the engine of a node that is fenced at startup. */
final class StoppedEngineTest {
    private final StoppedEngine engine = new StoppedEngine(7, 9);

    @Test
    void shouldReportTheIndexesOnDiskWithoutALeader() {
        EngineStatus status = engine.status();

        assertThat(status.role()).isEqualTo(EngineRole.INACTIVE);
        assertThat(status.leader()).isEmpty();
        assertThat(status.appliedIndex()).isEqualTo(7);
        assertThat(status.lastLogIndex()).isEqualTo(9);
    }

    @Test
    void shouldRejectEveryRequestAsHavingNoEffect() {
        PeerAddress peer = new PeerAddress("node2", 7000);
        Command write = new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(MemberRecordCache.delete("node2")));
        List<CompletableFuture<?>> results = List.of(
                engine.propose(new CommandGroup(1, List.of(write))),
                engine.readIndex(),
                engine.addNonvoter(peer),
                engine.addVoter(peer),
                engine.remove(peer),
                engine.transferLeadership(peer),
                engine.snapshot());

        for (CompletableFuture<?> result : results) {
            assertThatThrownBy(() -> result.getNow(null))
                    .cause()
                    .isInstanceOfSatisfying(
                            ProposalRejectedException.class,
                            rejection -> assertThat(rejection.reason()).isEqualTo(ProposalRejectionReason.STOPPED));
        }
    }
}

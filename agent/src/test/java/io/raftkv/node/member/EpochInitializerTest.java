package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberTombstone;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.OperationLeaseCache;
import io.raftkv.raft.Await;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.OutcomeUnknownException;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the first entry of an epoch that node1 bootstraps. */
final class EpochInitializerTest {
    private static final String OWN_DISK = HelloFixture.SELF.instanceId();
    private static final long STAMP_MILLIS = 1_700_000_000_000L;

    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state);
    private final MemberRecordCache directory = new MemberRecordCache();
    private final OperationLeaseCache lease = new OperationLeaseCache();
    private final Engine engine = new Engine();
    private final List<EpochOrigin> origins = new ArrayList<>();
    private long lastIndex;

    @Test
    void shouldReplaceAllInheritedMembersAndTombstonesInOneEntry() {
        inherit(OWN_DISK, List.of("node1", "node2"));
        write(MemberRecordCache.put(new MemberTombstone("node3", "node3:7000", null, "i", 1)));
        EpochInitializer epoch = initializer(2);
        MembershipWriter changes = new MembershipWriter(engine, null, null, null, null);
        MembershipReconciler reconciler =
                new MembershipReconciler(HelloFixture.SELF, directory, changes, epoch, null, null, () -> true);
        long inherited = lastIndex;
        assertThat(epoch.isOpen()).isFalse();

        reconciler.reconcile();
        reconciler.reconcile();

        assertThat(epoch.isOpen()).isTrue();
        assertThat(lastIndex).isEqualTo(inherited + 1);
        assertThat(directory.contents().members()).containsOnlyKeys("node1");
        assertThat(directory.contents().tombstones()).isEmpty();
    }

    @Test
    void shouldStartANewClusterWithoutAnOriginOrSkippedLeaseNumbers() {
        initializer(1).openIfNeeded();

        assertThat(origins).isEmpty();
        assertThat(lease.current().value().lease()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"false, node1, true", "false, node1 node2, true", "true, node1 node2, false", "true, node1,"})
    void shouldReportARestoreOrAQuorumRecoveryOnce(boolean ownDisk, String members, Boolean restored) {
        List<String> ids = List.of(members.split(" "));
        inherit(ownDisk ? OWN_DISK : "lost", ids);
        EpochInitializer epoch = initializer(2);
        engine.outcome = CompletableFuture.failedFuture(new OutcomeUnknownException("no longer the leader"));
        assertNotReady(epoch);

        engine.outcome = null;
        epoch.openIfNeeded();

        assertThat(origins)
                .isEqualTo(restored == null ? List.of() : List.of(new EpochOrigin(2, restored, STAMP_MILLIS, ids)));
    }

    @Test
    void shouldStopWaitingAndKeepTheInterruptWhenTheNodeStops() {
        engine.outcome = new CompletableFuture<>();
        EpochInitializer epoch = initializer(1);
        Thread.currentThread().interrupt();

        assertNotReady(epoch);

        assertThat(Thread.interrupted()).isTrue();
    }

    private static void assertNotReady(EpochInitializer epoch) {
        assertThatThrownBy(epoch::openIfNeeded).hasFieldOrPropertyWithValue("code", ErrorCode.NOT_READY);
    }

    /** The restored state and the floor are up to four minimum increases ahead of the clock. */
    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "0, 4294967296", "4294967296, 8589934592", "4294967296, 17179869184"})
    void shouldStartJustAboveTheRevisionsOfTheReplacedData(long restoredLead, long floorLead) {
        long now = 1_800_000_000L;
        apply(new CommandGroup(STAMP_MILLIS, List.of(new Command.OpenEpoch(now - 60))));
        if (restoredLead > 0) {
            apply(new CommandGroup(STAMP_MILLIS, List.of(new Command.OpenEpoch(now - 30))));
        }
        long floor = state.header().revision() + floorLead;

        apply(new CommandGroup(
                STAMP_MILLIS, initializer(now, new RevisionFloor(floor)).commands()));

        assertThat(state.header().epoch()).isEqualTo(now);
        assertThat(state.header().revision()).isStrictlyBetween(floor + 100, floor + (1L << 32) + 1000);
    }

    private EpochInitializer initializer(long epoch) {
        return initializer(epoch, RevisionFloor.NONE);
    }

    private EpochInitializer initializer(long epoch, RevisionFloor floor) {
        NodeIdentity node = HelloFixture.SELF;
        NodeIdentity self = new NodeIdentity(
                "node1", node.address(), node.http(), node.clusterId(), epoch, OWN_DISK, node.bootId(), node.version());
        return new EpochInitializer(
                self, engine, state, directory, lease, List::of, origins::add, floor, Await.DEADLINE);
    }

    private void inherit(String node1Disk, List<String> members) {
        apply(new CommandGroup(STAMP_MILLIS, List.of(new Command.OpenEpoch(1))));
        for (String id : members) {
            String disk = id.equals("node1") ? node1Disk : id;
            write(MemberRecordCache.put(new MemberRecord(
                    new NodeDescription(id, id + ":7000", null, disk, 1, "test", null), MemberIntent.VOTER)));
        }
    }

    private void write(Mutation mutation) {
        apply(new CommandGroup(
                STAMP_MILLIS, List.of(new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(mutation)))));
    }

    private void apply(CommandGroup group) {
        machine.apply(new LogPosition(1, ++lastIndex), group);
        directory.load(state);
        lease.load(state);
    }

    private final class Engine extends RaftEngineStub {
        /** The outcome of a proposal that is not committed, or {@code null} to commit at once. */
        private CompletableFuture<ProposalResult> outcome;

        @Override
        public CompletableFuture<ProposalResult> propose(CommandGroup group) {
            if (outcome != null) {
                return outcome;
            }
            apply(group);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public EngineStatus status() {
            Membership alone = new Membership(List.of(HelloFixture.SELF.address()), List.of());
            return new EngineStatus(EngineRole.LEADER, Optional.empty(), 1, lastIndex, lastIndex, lastIndex, alone);
        }
    }
}

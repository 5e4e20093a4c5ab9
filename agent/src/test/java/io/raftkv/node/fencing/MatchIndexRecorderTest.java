package io.raftkv.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.member.TestNodeDescriptions;
import io.raftkv.node.write.CommandSubmitter;
import io.raftkv.raft.BatchLimit;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.Proposer;
import io.raftkv.raft.ProposerListener;
import io.raftkv.raft.ProposerOptions;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The leader periodically replicates a record of how far each member's log has reached, so that a member which later
 * loses entries can be detected. The record is itself a log entry, which must not cause another record.
 */
final class MatchIndexRecorderTest {
    private static final PeerAddress NODE2 = new PeerAddress("node2", 7000);

    private final LeaderEngine engine = new LeaderEngine();
    private final AtomicLong nanos = new AtomicLong(Duration.ofHours(1).toNanos());
    private final Proposer proposer = new Proposer(
            engine,
            new ProposerOptions(true, 100, 1 << 20, Duration.ZERO, 100),
            () -> 1,
            () -> ClockReading.NONE,
            BatchLimit.NONE,
            ProposerListener.NONE);
    private final MatchIndexRecorder recorder = newRecorder();

    @TempDir
    Path directory;

    private MatchIndexRecorder newRecorder() {
        MemberRecordCache members = new MemberRecordCache();
        for (String id : List.of("node2", "node3")) {
            Mutation.Put follower = (Mutation.Put) member(id);
            members.onApplied(follower.key(), new StoredValue(1, follower.value()));
        }
        LeaderTracker leader = new LeaderTracker(engine, members);
        Duration timeout = Duration.ofSeconds(30);
        MembershipWriter writer = new MembershipWriter(
                engine,
                new CommandSubmitter(proposer, version -> Optional.empty(), leader::writeFailure, timeout),
                leader,
                () -> true,
                timeout);
        return new MatchIndexRecorder(
                HelloFixture.SELF,
                engine,
                null,
                members,
                engine.record,
                writer,
                () -> true,
                () -> engine.state.header().revision(),
                nanos::get);
    }

    @AfterEach
    void closeProposer() {
        proposer.close();
    }

    /** Runs the recorder after the time has passed, and returns node2's recorded match index. */
    private long recordAfter(Duration time) {
        nanos.addAndGet(time.toNanos());
        recorder.recordIfDue();
        return engine.record.matchIndexOf(NODE2);
    }

    /** The arguments are the last record, the current indexes, and whether anything else was written in between. */
    @Test
    void shouldRecordAfterWritesButNotAfterItsOwnEntry() {
        assertThat(MatchIndexRecorder.shouldWrite(MatchIndexes.EMPTY, matchIndexes(10, 10), true))
                .isTrue();
        assertThat(MatchIndexRecorder.shouldWrite(matchIndexes(10, 10), matchIndexes(15, 15), true))
                .isTrue();
        assertThat(MatchIndexRecorder.shouldWrite(matchIndexes(10, 10), matchIndexes(11, 11), false))
                .isFalse();
    }

    @Test
    void shouldRecordAgainWhenLaggingMemberCatchesUp() {
        assertThat(MatchIndexRecorder.shouldWrite(matchIndexes(10, 4), matchIndexes(11, 4), false))
                .isFalse();
        assertThat(MatchIndexRecorder.shouldWrite(matchIndexes(10, 4), matchIndexes(11, 11), false))
                .isTrue();
    }

    @Test
    void shouldRecordOncePerSecond() {
        recorder.recordIfDue();
        engine.applyClientWrite();

        assertThat(recordAfter(Duration.ofMillis(999))).isZero();
        assertThat(recordAfter(Duration.ofMillis(1))).isEqualTo(1);
    }

    @Test
    void shouldRecordAMemberOnlyAfterItHasFsyncedAnEntryOfTheCurrentTerm() {
        recorder.recordIfDue();
        engine.applyClientWrite();
        engine.term++;
        assertThat(recordAfter(Duration.ofSeconds(1))).isZero();

        engine.applyClientWrite();
        assertThat(recordAfter(Duration.ofSeconds(1))).isEqualTo(2);
    }

    @Test
    void shouldRecordTheUrlOfAMemberThatHasAcknowledgedNothing() {
        recorder.recordIfDue();
        engine.applyClientWrite();

        recordAfter(Duration.ofSeconds(1));

        assertThat(engine.record.urls()).contains("http://node3:8080");
        assertThat(engine.record.forHello("node3:7000").index()).isZero();
    }

    @Test
    void shouldRecordAWriteThatOvertakesTheRecordAndThenStayIdle() {
        engine.overtakenAfterIndex = 1;
        recorder.recordIfDue();
        engine.applyClientWrite();

        for (int second = 0; second < 5; second++) {
            recordAfter(Duration.ofSeconds(1));
        }

        assertThat(engine.record.matchIndexOf(NODE2))
                .as("the index of the second write")
                .isGreaterThanOrEqualTo(2);
        assertThat(engine.lastIndex).as("two writes and two records").isEqualTo(4);
    }

    /** After a restart without a leader, a member has applied nothing from its log, but may be asked to vote. */
    @Test
    void shouldLoadRecordFromLogBeforeAnythingIsApplied() throws IOException {
        try (Wal log = open()) {
            log.append(List.of(
                    entry(1, MatchIndexCache.put(matchIndexes(10, 7))),
                    entry(2, MatchIndexCache.put(matchIndexes(12, 12))),
                    entry(3, new Mutation.Put(Bytes.utf8("lease"), Bytes.utf8("{}")))));

            MatchIndexCache record = new MatchIndexCache();
            record.scanWal(log, 0);
            Mutation.Put replayed = (Mutation.Put) MatchIndexCache.put(matchIndexes(10, 7));
            record.onApplied(replayed.key(), new StoredValue(1, replayed.value()));

            assertThat(record.matchIndexOf(NODE2)).isEqualTo(12);
            assertThat(record.forHello(NODE2.toString()).instanceId()).isEqualTo("i2");
            assertThat(record.matchIndexOf(new PeerAddress("node3", 7000))).isZero();
        }
    }

    /**
     * Without a leader, nothing is applied. A member whose join is only in the log may be the only one that knows that
     * this node has lost entries.
     */
    @Test
    void shouldContactMembersFromLogUntilLogIsApplied() throws IOException {
        MatchIndexCache record = new MatchIndexCache();
        try (Wal log = open()) {
            log.append(List.of(
                    entry(1, MatchIndexCache.put(matchIndexes(10, 7))),
                    entry(2, member("node3")),
                    entry(3, member("node1"))));
            record.scanWal(log, 0);
        }
        AtomicReference<StateHeader> state = new AtomicReference<>(StateHeader.EMPTY);
        FencingPeerUrlSupplier peerUrls =
                new FencingPeerUrlSupplier(HelloFixture.SELF, () -> Set.of("http://node4:8080"), record, state::get);

        assertThat(peerUrls.urls())
                .containsExactlyInAnyOrder("http://node2:8080", "http://node3:8080", "http://node4:8080");

        state.set(StateHeader.EMPTY.withApplied(new LogPosition(1, 3)));
        assertThat(peerUrls.urls()).as("from now on the records alone count").containsExactly("http://node4:8080");
    }

    private Wal open() throws IOException {
        WalOptions options = new WalOptions(1 << 20, UUID.randomUUID(), 1);
        return WalRecovery.open(new LocalDisk(), directory, options, WalListener.NONE, Runnable::run)
                .wal();
    }

    private static Mutation member(String id) {
        return MemberRecordCache.put(new MemberRecord(
                TestNodeDescriptions.at(id, id + ":7000", "http://" + id + ":8080"), MemberIntent.VOTER));
    }

    /** Returns a record with the leader's commit index and node2's match index. */
    private static MatchIndexes matchIndexes(long committed, long index) {
        return new MatchIndexes(
                committed, List.of(new MemberMatchIndex(NODE2.toString(), "http://node2:8080", "i2", index)));
    }

    private static WalEntry entry(long index, Mutation mutation) {
        Command write = new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(mutation));
        return new WalEntry(1, index, WalEntryType.DATA, 5, CommandCodec.encode(new CommandGroup(5, List.of(write))));
    }

    /** A leader that commits every proposal at once. The follower node2 is up to date, and node3 has never responded. */
    private static final class LeaderEngine extends RaftEngineStub {
        final MemoryKeySpace state = new MemoryKeySpace();
        final MatchIndexCache record = new MatchIndexCache();
        private final KvStateMachine machine = new KvStateMachine(state);
        long term = 1;
        long lastIndex;

        /** A client write overtakes the proposal that would follow this index. */
        long overtakenAfterIndex = -1;

        @Override
        public EngineStatus status() {
            return new EngineStatus(
                    EngineRole.LEADER,
                    Optional.empty(),
                    term,
                    lastIndex,
                    lastIndex,
                    lastIndex,
                    new Membership(List.of(new PeerAddress("node1", 7000), NODE2), List.of()));
        }

        @Override
        public Map<PeerAddress, PeerProgress> progress() {
            return Map.of(NODE2, new PeerProgress(lastIndex, 0, false));
        }

        @Override
        public CompletableFuture<ProposalResult> propose(CommandGroup group) {
            if (lastIndex == overtakenAfterIndex) {
                applyClientWrite();
            }
            LogPosition position = new LogPosition(term, ++lastIndex);
            KvStateMachine.AppliedEntry applied = machine.apply(position, group);
            applied.changes().forEach((key, value) -> record.onApplied(key.key(), value));
            return CompletableFuture.completedFuture(
                    new ProposalResult(position, applied.results(), System.nanoTime(), 0));
        }

        void applyClientWrite() {
            Command write = new Command.Write(
                    KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(Bytes.utf8("key"), Bytes.EMPTY)));
            machine.apply(new LogPosition(term, ++lastIndex), new CommandGroup(1, List.of(write)));
        }
    }
}

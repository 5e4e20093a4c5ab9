package io.raftkv.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.member.TestNodeDescriptions;
import io.raftkv.raft.PeerAddress;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MatchIndexRecorderTest {
    private static final PeerAddress NODE2 = new PeerAddress("node2", 7000);

    @TempDir
    Path directory;

    @Test
    void shouldRecordAfterWritesButNotAfterItsOwnEntry() {
        assertThat(MatchIndexRecorder.shouldWrite(MatchIndexes.EMPTY, reached(10, 10), true))
                .isTrue();
        assertThat(MatchIndexRecorder.shouldWrite(reached(10, 10), reached(15, 15), true))
                .isTrue();
        assertThat(MatchIndexRecorder.shouldWrite(reached(10, 10), reached(11, 11), false))
                .isFalse();
    }

    @Test
    void shouldRecordAgainWhenLaggingMemberCatchesUp() {
        assertThat(MatchIndexRecorder.shouldWrite(reached(10, 4), reached(11, 4), false))
                .isFalse();
        assertThat(MatchIndexRecorder.shouldWrite(reached(10, 4), reached(11, 11), false))
                .isTrue();
    }

    /** A member that restarts without a leader has applied nothing of its log, and is asked for its vote at once. */
    @Test
    void shouldLoadRecordFromLogBeforeAnythingIsApplied() throws IOException {
        try (Wal log = open()) {
            log.append(List.of(
                    entry(1, MatchIndexCache.put(reached(10, 7))),
                    entry(2, MatchIndexCache.put(reached(12, 12))),
                    entry(3, new Mutation.Put(Bytes.utf8("lease"), Bytes.utf8("{}")))));

            MatchIndexCache record = new MatchIndexCache();
            record.scanWal(log, 0);
            Mutation.Put replayed = (Mutation.Put) MatchIndexCache.put(reached(10, 7));
            record.onApplied(replayed.key(), new StoredValue(1, replayed.value()));

            assertThat(record.matchIndexOf(NODE2)).isEqualTo(12);
            assertThat(record.forHello(NODE2.toString()).instanceId()).isEqualTo("i2");
            assertThat(record.matchIndexOf(new PeerAddress("node3", 7000))).isZero();
        }
    }

    /** Without a leader nothing is applied, and the only member that knows this node's log as longer may be a new one. */
    @Test
    void shouldContactMembersFromLogUntilLogIsApplied() throws IOException {
        MatchIndexCache record = new MatchIndexCache();
        try (Wal log = open()) {
            log.append(List.of(
                    entry(1, MatchIndexCache.put(reached(10, 7))),
                    entry(2, member("node3")),
                    entry(3, member("node1"))));
            record.scanWal(log, 0);
        }
        AtomicReference<StateHeader> state = new AtomicReference<>(StateHeader.EMPTY);
        FencingPeerUrlSupplier asked =
                new FencingPeerUrlSupplier(HelloFixture.SELF, () -> Set.of("http://node4:8080"), record, state::get);

        assertThat(asked.urls())
                .containsExactlyInAnyOrder("http://node2:8080", "http://node3:8080", "http://node4:8080");

        state.set(StateHeader.EMPTY.withApplied(new LogPosition(1, 3)));
        assertThat(asked.urls()).as("from now on the records alone count").containsExactly("http://node4:8080");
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

    private static MatchIndexes reached(long committed, long index) {
        return new MatchIndexes(
                committed, List.of(new MemberMatchIndex(NODE2.toString(), "http://node2:8080", "i2", index)));
    }

    private static WalEntry entry(long index, Mutation mutation) {
        Command write = new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(mutation));
        return new WalEntry(1, index, WalEntryType.DATA, 5, CommandCodec.encode(new CommandGroup(5, List.of(write))));
    }
}

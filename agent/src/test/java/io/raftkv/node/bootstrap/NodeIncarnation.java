package io.raftkv.node.bootstrap;

import io.raftkv.command.Bytes;
import io.raftkv.command.ClockReading;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.LocalDisk;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Simulates one run of a started node without an engine. Tests append, apply and snapshot entries directly. */
public final class NodeIncarnation implements AutoCloseable {
    private final LocalDisk disk = new LocalDisk();
    private final PreparedNode prepared;
    private final RebuildableKeySpace state;
    private final KvStateMachine machine;
    private long term;
    private List<SnapshotMember> members;

    /** Loads the snapshot that startup prepared, and replays the log. */
    public NodeIncarnation(PreparedNode prepared, long term) throws StartRefusedException, IOException {
        this.prepared = prepared;
        this.term = term;
        var directory = prepared.snapshots().directory().resolveSibling("state");
        RocksOptions options = RocksOptions.ofBudget(8 << 20);
        this.state = prepared.openState(disk, directory, options);
        this.machine = new KvStateMachine(state);
        this.members =
                List.of(member(prepared.identity().nodeId(), prepared.identity().address()));
        var wal = prepared.wal().wal();
        for (long index = wal.firstIndex(); index <= wal.lastIndex(); index++) {
            apply(wal.read(index));
        }
    }

    /** Writes the keys {@code <name>0}, {@code <name>1} and so on, each in its own entry and with the name as value. */
    public NodeIncarnation write(String name, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            commit(List.of(new Mutation.Put(Bytes.utf8(name + i), Bytes.utf8(name))));
        }
        return this;
    }

    /** Appends, fsyncs and applies one entry that contains the mutations. */
    public NodeIncarnation commit(List<Mutation> mutations) throws IOException {
        return commitTogether(List.of(new Command.Write(KeyNamespace.DATA, List.of(), mutations)));
    }

    /** Appends, fsyncs and applies one entry that contains a batch of commands. */
    public NodeIncarnation commitTogether(List<Command> commands) throws IOException {
        ClockReading clock = CommandGroup.needClock(commands) ? new ClockReading(term, nextIndex()) : null;
        CommandGroup group = new CommandGroup(1_700_000_000_000L + nextIndex(), clock, commands);
        append(WalEntryType.DATA, group.stampMillis(), CommandCodec.encode(group));
        return this;
    }

    /** Deletes the WAL segments that only contain entries before the index. */
    public NodeIncarnation compact(long firstIndexKept) throws IOException {
        prepared.wal().wal().truncatePrefix(firstIndexKept);
        return this;
    }

    /** Appends a configuration of voters in the form {@code id=host:port}. Subsequent snapshots list these voters. */
    public NodeIncarnation members(String... voters) throws IOException {
        members = Stream.of(voters)
                .map(voter -> member(voter.split("=")[0], voter.split("=")[1]))
                .toList();
        List<PeerAddress> addresses = members.stream()
                .map(member -> PeerAddress.parse(member.address()))
                .toList();
        append(
                WalEntryType.CONFIGURATION,
                0,
                GroupConfiguration.stable(new Membership(addresses, List.of())).encode());
        return this;
    }

    private static SnapshotMember member(String id, String address) {
        return new SnapshotMember(id, address, "http://" + address.replace(":70", ":80"), "Voter");
    }

    public PublishedSnapshot snapshot() throws IOException {
        return new SnapshotPublisher(disk, prepared.snapshots())
                .create(
                        state,
                        new SnapshotOrigin(
                                prepared.identity().clusterId(),
                                prepared.identity().epoch(),
                                "test",
                                view -> members));
    }

    public StateHeader header() {
        return state.header();
    }

    public String stateHash() {
        return state.header().hash().toHex();
    }

    public boolean has(String key) {
        return state.get(KeyNamespace.DATA, Bytes.utf8(key)) != null;
    }

    /** Returns every key with its value and revision. */
    public Map<String, String> content() {
        Map<String, String> content = new TreeMap<>();
        state.scan(KeyNamespace.DATA, KeyRange.ALL, false, (key, value) -> {
            content.put(key.toUtf8(), value.value().toUtf8() + " @" + value.revision());
            return true;
        });
        return content;
    }

    public long appliedIndex() {
        return state.header().applied().index();
    }

    private long nextIndex() {
        return prepared.wal().wal().lastIndex() + 1;
    }

    private void append(WalEntryType type, long stampMillis, byte[] payload) throws IOException {
        WalEntry entry = new WalEntry(term, nextIndex(), type, stampMillis, payload);
        prepared.wal().wal().append(List.of(entry));
        apply(entry);
    }

    private void apply(WalEntry entry) {
        LogPosition position = new LogPosition(entry.term(), entry.index());
        if (entry.type() == WalEntryType.DATA) {
            machine.apply(position, CommandCodec.decode(entry.payload()));
        } else {
            machine.skip(position);
        }
    }

    @Override
    public void close() throws IOException {
        state.close();
        prepared.close();
    }
}

package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.cluster.MemberDirectory;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.rocks.RocksKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeyRange;
import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.SpaceKey;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.util.Check;
import io.raftkv.wal.WalCorruptException;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The cluster's own records at the end of a log: the members with their names, and the tombstones. Copies nothing.
 *
 * @param state what the state says of itself there; its hash is not computed
 * @param problem why there are none; empty when they could be read
 */
record ReplayedMemberRecords(MemberRecords contents, Optional<StateHeader> state, String problem) {
    /** @throws IOException if a file cannot be read; what is damaged is a problem */
    static ReplayedMemberRecords of(Disk disk, DataDirectoryReport report) throws IOException {
        RecoverableRange recoverableRange = RecoverableRange.of(report);
        Optional<Long> end = recoverableRange.highest();
        if (end.isEmpty()) {
            return unavailable("the state cannot be rebuilt from this directory");
        }
        Optional<PublishedSnapshot> snapshot =
                recoverableRange.baseOf(end.get()).flatMap(ReplayBase::snapshot);
        try (KeySpaceView view = snapshot.map(PublishedSnapshot::directory)
                        .map(RocksKeySpace::openReadOnly)
                        .orElse(null);
                MetadataKeySpace records = new MetadataKeySpace(Optional.ofNullable(view))) {
            StateHeader header = WalReplayer.run(disk, report.path(), end.get(), new KvStateMachine(records));
            MemberDirectory directory = new MemberDirectory();
            directory.load(records);
            return new ReplayedMemberRecords(directory.contents(), Optional.of(header), "");
        } catch (KeySpaceException | WalCorruptException e) {
            return unavailable(e.getMessage());
        }
    }

    private static ReplayedMemberRecords unavailable(String problem) {
        return new ReplayedMemberRecords(new MemberRecords(Map.of(), Map.of()), Optional.empty(), problem);
    }

    /** The name of the member at a Raft address; the address itself where no record tells. */
    String nameOf(String address) {
        return contents.byAddress(address)
                .map(member -> member.value().nodeId())
                .orElse(address);
    }

    /** Where the member at a Raft address serves clients; {@code null} where no record tells. */
    String httpOf(String address) {
        return contents.byAddress(address).map(member -> member.value().http()).orElse(null);
    }

    /**
     * A snapshot with a log replayed over it in memory, for callers that need members and counts but not the data. Of
     * the clients' writes, it keeps only keys, revisions and ends, because only these decide whether a later command takes
     * effect. So its state hash means nothing, and its size is that of the keys after the snapshot.
     */
    static final class MetadataKeySpace implements KeySpace {
        private final Optional<KeySpaceView> snapshot;
        /** A removed key has an empty value here. */
        private final NavigableMap<SpaceKey, Optional<StoredValue>> overlay = new TreeMap<>();

        private StateHeader header;

        /**
         * @param snapshot what the log continues; empty for the beginning of everything. Stays the caller's to close
         */
        MetadataKeySpace(Optional<KeySpaceView> snapshot) {
            this.snapshot = snapshot;
            this.header = snapshot.map(KeySpaceReader::header).orElse(StateHeader.EMPTY);
        }

        @Override
        public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
            Optional<StoredValue> later = overlay.get(new SpaceKey(keyNamespace, key));
            if (later != null) {
                return later.orElse(null);
            }
            return snapshot.map(view -> view.get(keyNamespace, key)).orElse(null);
        }

        @Override
        public StateHeader header() {
            return header;
        }

        @Override
        public Bytes local(String name) {
            return snapshot.map(view -> view.local(name)).orElse(null);
        }

        @Override
        public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
            Check.argument(
                    keyNamespace == KeyNamespace.SYSTEM && !reverse, "only system records can be stored, in order");
            NavigableMap<Bytes, StoredValue> records = new TreeMap<>();
            snapshot.ifPresent(view -> view.scan(keyNamespace, range, false, (key, value) -> {
                records.put(key, value);
                return true;
            }));
            for (var later :
                    overlay.tailMap(new SpaceKey(keyNamespace, range.start())).entrySet()) {
                Bytes key = later.getKey().key();
                if (!range.contains(key)) {
                    break;
                }
                later.getValue().ifPresentOrElse(present -> records.put(key, present), () -> records.remove(key));
            }
            for (var record : records.entrySet()) {
                if (!visitor.visit(record.getKey(), record.getValue())) {
                    return;
                }
            }
        }

        @Override
        public void commit(ChangeSet changeSet, StateHeader next) {
            changeSet.forEach((key, value) ->
                    overlay.put(key, Optional.ofNullable(value).map(retained -> retained(key, retained))));
            header = next;
        }

        private static StoredValue retained(SpaceKey key, StoredValue value) {
            return key.space() == KeyNamespace.SYSTEM
                    ? value
                    : new StoredValue(value.revision(), Bytes.EMPTY, value.end());
        }

        @Override
        public KeySpaceView view() {
            throw new UnsupportedOperationException("concurrent reads are not supported during replay");
        }

        @Override
        public void close() {}
    }
}

package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.cluster.MemberRecordCache;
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
 * The member records and tombstones at the end of a log, read without copying any files.
 *
 * @param state the state header at that point; its hash is not computed
 * @param problem the reason that the records are unavailable, or an empty string
 */
record ReplayedMemberRecords(MemberRecords contents, Optional<StateHeader> state, String problem) {
    /** @throws IOException if a file cannot be read; corruption is reported in the result instead */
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
            MemberRecordCache directory = new MemberRecordCache();
            directory.load(records);
            return new ReplayedMemberRecords(directory.contents(), Optional.of(header), "");
        } catch (KeySpaceException | WalCorruptException e) {
            return unavailable(e.getMessage());
        }
    }

    private static ReplayedMemberRecords unavailable(String problem) {
        return new ReplayedMemberRecords(new MemberRecords(Map.of(), Map.of()), Optional.empty(), problem);
    }

    /** Returns the node ID for a Raft address, or the address itself if there is no member record. */
    String nameOf(String address) {
        return contents.byAddress(address)
                .map(member -> member.value().nodeId())
                .orElse(address);
    }

    /** Returns the HTTP URL for a Raft address, or {@code null} if there is no member record. */
    String httpOf(String address) {
        return contents.byAddress(address).map(member -> member.value().http()).orElse(null);
    }

    /**
     * An in-memory overlay for replaying a log on a snapshot, for callers that need members and counts but no values.
     * For client writes it keeps only keys, revisions and expiry data, which determine whether later commands take
     * effect. Its state hash is therefore meaningless, and its size depends only on the keys written after the
     * snapshot.
     */
    static final class MetadataKeySpace implements KeySpace {
        private final Optional<KeySpaceView> snapshot;
        /** An empty value marks a deleted key. */
        private final NavigableMap<SpaceKey, Optional<StoredValue>> overlay = new TreeMap<>();

        private StateHeader header;

        /**
         * @param snapshot the snapshot that the log continues, or empty to start from an empty state; the caller must
         *     close it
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
                    : new StoredValue(value.revision(), Bytes.EMPTY, value.expiry());
        }

        @Override
        public KeySpaceView view() {
            throw new UnsupportedOperationException("concurrent reads are not supported during replay");
        }

        @Override
        public void close() {}
    }
}

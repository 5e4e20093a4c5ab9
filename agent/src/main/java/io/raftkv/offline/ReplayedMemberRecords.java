package io.raftkv.offline;

import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.rocks.RocksKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.wal.WalCorruptException;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The member records and tombstones at the end of a log, read without copying any files.
 *
 * @param state the state header at that point; its hash is not computed
 * @param problem the reason that the records are unavailable, or an empty string
 */
record ReplayedMemberRecords(MemberRecords contents, Optional<StateHeader> state, String problem) {
    /** @throws IOException if a file cannot be read; corruption is reported in the result instead */
    static ReplayedMemberRecords of(Disk disk, DataDirectoryReport report) throws IOException {
        return of(disk, report, state -> {});
    }

    /** @param otherRecords reads further system records from the state, if it can be rebuilt */
    static ReplayedMemberRecords of(Disk disk, DataDirectoryReport report, Consumer<KeySpaceReader> otherRecords)
            throws IOException {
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
            StateHeader header = WalReplayer.run(
                    disk, report.path(), end.get(), new KvStateMachine(records), MetadataKeySpace::withPlaceholders);
            MemberRecordCache directory = new MemberRecordCache();
            directory.load(records);
            otherRecords.accept(records);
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
}

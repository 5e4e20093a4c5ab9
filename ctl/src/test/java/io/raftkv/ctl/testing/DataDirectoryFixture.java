package io.raftkv.ctl.testing;

import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.util.Sha256;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** Creates a data directory with a WAL of 100-byte entries and a snapshot with fake content. */
public final class DataDirectoryFixture {
    public static final UUID CLUSTER = UUID.fromString("7f3a0000-0000-4000-8000-000000000001");
    static final long KEYS = 9;
    static final String HASH = "ffeeddccbbaa99887766554433221100";
    private static final long TERM = 42;

    private DataDirectoryFixture() {}

    public static void create(Path directory, long snapshotIndex, long lastIndex) throws IOException {
        create(directory, CLUSTER, snapshotIndex, lastIndex);
    }

    public static void create(Path directory, UUID cluster, long snapshotIndex, long lastIndex) throws IOException {
        create(directory, cluster, snapshotIndex, lastIndex, bytes("state at " + snapshotIndex));
    }

    /**
     * @param state the content of the snapshot's SST file
     */
    public static void create(Path directory, UUID cluster, long snapshotIndex, long lastIndex, byte[] state)
            throws IOException {
        Files.createDirectories(directory.resolve("raft"));
        Files.writeString(directory.resolve("raft/identity"), "of the node");
        WalOptions options = new WalOptions(4096, cluster, 1);
        try (Wal wal = WalRecovery.open(new LocalDisk(), directory, options, WalListener.NONE)
                .wal()) {
            for (long index = wal.lastIndex() + 1; index <= lastIndex; index++) {
                wal.append(List.of(new WalEntry(TERM, index, WalEntryType.DATA, 1000 + index, new byte[100])));
            }
        }
        snapshot(directory.resolve("snapshots").resolve("snapshot-" + snapshotIndex), cluster, snapshotIndex, state);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a backup source with the snapshot and the WAL up to {@code lastIndex}, and a fixed state summary. */
    public static BackupSource source(Path directory, long snapshotIndex, long lastIndex) {
        return new BackupSource(
                new BackupStart.Snapshot(directory.resolve("snapshots/snapshot-" + snapshotIndex)),
                directory,
                new ArchivedStateSummary(lastIndex, KEYS, HASH),
                "node1 test",
                null,
                null,
                null);
    }

    private static void snapshot(Path snapshot, UUID cluster, long index, byte[] content) throws IOException {
        Files.createDirectories(snapshot);
        Files.write(snapshot.resolve("000012.sst"), content);
        SnapshotManifest manifest = new SnapshotManifest(
                SnapshotManifest.FORMAT_VERSION_FIRST,
                cluster,
                1,
                index,
                TERM,
                index,
                1000 + index,
                7,
                70,
                "00112233445566778899aabbccddeeff",
                List.of(new SnapshotMember("node1", "node1:7000", "http://node1:8080", "Voter")),
                List.of(new SnapshotFileEntry("000012.sst", content.length, Sha256.of(content))),
                1_700_000_000_000L,
                "node1 test");
        Files.write(snapshot.resolve(SnapshotManifest.FILE_NAME), SnapshotManifestCodec.encode(manifest));
    }
}

package io.raftkv.backup;

import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.FileHasher;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/** Builds a node's data directory with a WAL and snapshots of random bytes, and creates backups from it. */
final class BackupFixture {
    static final UUID CLUSTER = UUID.fromString("7f3a0c1e-5b7d-4c58-9a53-2f6f4e1d0b11");
    static final Instant CREATED = Instant.parse("2025-01-09T12:30:45Z");
    static final long TERM = 3;

    private final Disk disk = new LocalDisk();
    private final Path dataDirectory;

    /** Also creates {@code raft/} and {@code state/}, which a tar archive of a whole data directory includes. */
    BackupFixture(Path dataDirectory) throws IOException {
        this.dataDirectory = dataDirectory;
        Files.createDirectories(dataDirectory.resolve("raft"));
        Files.createDirectories(dataDirectory.resolve("state"));
        Files.writeString(dataDirectory.resolve("raft/identity"), "node1");
        Files.writeString(dataDirectory.resolve("state/CURRENT"), "MANIFEST-000001\n");
    }

    Path dataDirectory() {
        return dataDirectory;
    }

    /** Appends entries to the WAL. The segment size is small so that the WAL spans several segments. */
    void writeLog(long first, long last) throws IOException {
        writeLog(first, last, new byte[200]);
    }

    void writeLog(long first, long last, byte[] payload) throws IOException {
        WalOptions options = new WalOptions(4096, CLUSTER, 1);
        try (Wal wal =
                WalRecovery.open(disk, dataDirectory, options, WalListener.NONE).wal()) {
            for (long index = Math.max(first, wal.lastIndex() + 1); index <= last; index++) {
                wal.append(List.of(new WalEntry(TERM, index, WalEntryType.DATA, 1000 + index, payload)));
            }
        }
    }

    /**
     * Writes a WAL that starts after a snapshot and does not record the preceding entry's term, like the WAL of a node
     * that bootstrapped or joined from a snapshot.
     */
    void writeLogAfterSnapshot(long snapshotIndex, long last) throws IOException {
        WalOptions options = new WalOptions(4096, CLUSTER, 1);
        try (Wal wal =
                WalRecovery.open(disk, dataDirectory, options, WalListener.NONE).wal()) {
            wal.reset(snapshotIndex + 1);
        }
        writeLog(snapshotIndex + 1, last);
    }

    Path writeSnapshot(long index) throws IOException {
        Path snapshot = dataDirectory.resolve("snapshots/snapshot-" + index);
        Files.createDirectories(snapshot);
        Random random = new Random(index);
        List<SnapshotFileEntry> entries = new ArrayList<>();
        for (String name : List.of("CURRENT", "MANIFEST-000004", "000012.sst", "000015.sst")) {
            byte[] content = new byte[1 + random.nextInt(20_000)];
            random.nextBytes(content);
            Files.write(snapshot.resolve(name), content);
            entries.add(new SnapshotFileEntry(name, content.length, Sha256.of(content)));
        }
        SnapshotManifest manifest = new SnapshotManifest(
                SnapshotManifest.FORMAT_VERSION_FIRST,
                CLUSTER,
                1,
                index,
                TERM,
                index * 2,
                1000 + index,
                42,
                4242,
                "00112233445566778899aabbccddeeff",
                List.of(new SnapshotMember("node1", "node1:7000", "http://node1:8080", "Voter")),
                entries,
                CREATED.toEpochMilli(),
                "node1 test");
        Files.write(snapshot.resolve(SnapshotManifest.FILE_NAME), SnapshotManifestCodec.encode(manifest));
        return snapshot;
    }

    BackupSource source(long snapshotIndex, long upToIndex) {
        return new BackupSource(
                new BackupStart.Snapshot(dataDirectory.resolve("snapshots/snapshot-" + snapshotIndex)),
                dataDirectory,
                stateAt(upToIndex),
                "node1 test",
                null,
                null,
                null);
    }

    /** Returns a fake state summary that is derived from the log index. */
    static ArchivedStateSummary stateAt(long index) {
        return new ArchivedStateSummary(index, index * 10, String.format("%032x", index));
    }

    /** Writes an incremental backup with the log entries that follow {@code parent}. */
    Written writeContinuation(BackupManifest parent, long upToIndex, Path archive) throws IOException {
        BackupStart start = new BackupStart.Continuation(
                "b-20250109T123045Z", parent.clusterId(), parent.epoch(), parent.last(), 1000 + upToIndex);
        return write(
                new BackupSource(start, dataDirectory, stateAt(upToIndex), "node1 test", null, null, null), archive);
    }

    Written write(long snapshotIndex, long upToIndex, Path archive) throws IOException {
        return write(source(snapshotIndex, upToIndex), archive);
    }

    private Written write(BackupSource source, Path archive) throws IOException {
        PreparedBackup backup = PreparedBackup.of(disk, source, CREATED);
        BackupWriter writer = new BackupWriter(disk, Clock.fixed(CREATED, ZoneOffset.UTC));
        return new Written(writer.write(backup, archive, BackupProgressListener.NONE), backup.manifest());
    }

    /** A written archive and the manifest that it contains. */
    record Written(WrittenArchive file, BackupManifest manifest) {}

    static VerifiedBackup verify(Path archive) throws IOException {
        return new BackupVerifier(new LocalDisk()).verify(archive, BackupProgressListener.NONE);
    }

    static void extract(VerifiedBackup backup, Path target) throws IOException {
        new BackupExtractor(new LocalDisk(), Optional.empty())
                .extract(RestorePoint.endOf(backup), target, Optional.empty(), BackupProgressListener.NONE);
    }

    /** Verifies and extracts the archive in one pass, as a restore does. */
    static RestorePoint restore(Path archive, Path target) throws IOException {
        return new BackupExtractor(new LocalDisk(), Optional.empty())
                .extract(List.of(archive), RestoreTarget.LATEST, target, Optional.empty(), BackupProgressListener.NONE);
    }

    static void extract(RestorePoint point, Path target, Optional<UUID> newClusterId) throws IOException {
        new BackupExtractor(new LocalDisk(), Optional.empty())
                .extract(point, target, newClusterId, BackupProgressListener.NONE);
    }

    /** Returns the SHA-256 digest of every file under the directory, keyed by relative path. */
    static Map<String, String> tree(Path directory) throws IOException {
        Map<String, String> digests = new TreeMap<>();
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                digests.put(directory.relativize(path).toString(), FileHasher.sha256(new LocalDisk(), path));
            }
        }
        return digests;
    }
}

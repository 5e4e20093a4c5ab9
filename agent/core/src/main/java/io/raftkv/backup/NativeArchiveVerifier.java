package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.ManifestFile;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import io.raftkv.wal.WalVerdict;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** An archive made by {@link BackupWriter}: its manifest comes first and names every other file. */
final class NativeArchiveVerifier {
    private final Path archive;
    private final String root;
    private final BackupManifest manifest;
    private final Map<String, BackupFileEntry> missing;

    private NativeArchiveVerifier(Path archive, String root, BackupManifest manifest) {
        this.archive = archive;
        this.root = root;
        this.manifest = manifest;
        this.missing = new HashMap<>(
                manifest.files().stream().collect(Collectors.toMap(BackupFileEntry::path, Function.identity())));
    }

    /** @return empty if this is not a manifest but the first file of an archive that plain {@code tar} made */
    static Optional<NativeArchiveVerifier> begin(Path archive, TarEntry first, ArchiveEntryContent content)
            throws IOException {
        if (!isManifest(first.path())) {
            return Optional.empty();
        }
        requireManifestSize(archive, first);
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        content.copyTo(json);
        BackupManifest manifest = BackupManifestCodec.decode(archive, json.toByteArray());
        return Optional.of(new NativeArchiveVerifier(archive, ArchiveScan.parent(first.path()), manifest));
    }

    /** Whether this is where an archive has its manifest: right below its top directory. */
    private static boolean isManifest(String path) {
        int slash = path.indexOf('/');
        return slash > 0 && path.substring(slash + 1).equals(BackupManifest.FILE_NAME);
    }

    /** Manifests are read into memory. */
    static void requireManifestSize(Path archive, TarEntry manifest) throws BackupInvalidException {
        if (manifest.sizeBytes() > BackupManifestCodec.SIZE_BYTES_MAX) {
            throw new BackupInvalidException(archive, manifest.path() + " has " + manifest.sizeBytes() + " bytes");
        }
    }

    BackupManifest manifest() {
        return manifest;
    }

    /** Where its files lie in the archive, with a slash at the end. */
    String root() {
        return root;
    }

    /** Where a file of it lies in a data directory. */
    String relativePath(TarEntry entry) {
        return entry.path().substring(root.length());
    }

    /** Before a byte of it is unpacked. */
    void requireExpected(TarEntry entry) throws BackupInvalidException {
        BackupFileEntry expected = entry.path().startsWith(root) ? missing.get(relativePath(entry)) : null;
        if (expected == null) {
            throw invalid(entry.path() + " is not in the manifest");
        }
        if (expected.sizeBytes() != entry.sizeBytes()) {
            throw invalid(entry.path() + " has " + entry.sizeBytes() + " bytes instead of " + expected.sizeBytes());
        }
    }

    void requireDigest(TarEntry entry, String sha256) throws BackupInvalidException {
        BackupFileEntry expected = missing.remove(relativePath(entry));
        if (!expected.sha256().equals(sha256)) {
            throw invalid(entry.path() + " is corrupt: its SHA-256 differs from the manifest");
        }
    }

    /** Where the manifest of its snapshot lies in a data directory. */
    String snapshotManifest() {
        return snapshotDirectory() + SnapshotManifest.FILE_NAME;
    }

    private String snapshotDirectory() {
        return "snapshots/snapshot-" + manifest.follows().index() + "/";
    }

    /**
     * Once every file was seen.
     *
     * @param snapshotManifest its content, {@code null} when there was none
     * @param segments directory where the log lies now
     */
    VerifiedBackup finish(Disk disk, byte[] snapshotManifest, Path segments) throws IOException {
        if (!missing.isEmpty()) {
            throw invalid(missing.keySet().stream().sorted().findFirst().orElseThrow() + " is missing");
        }
        Optional<SnapshotManifest> snapshot =
                manifest.hasSnapshot() ? Optional.of(snapshot(snapshotManifest)) : Optional.empty();
        WalReport log =
                new WalScanner(disk, segments).expecting(manifest.clusterId()).run();
        requireLog(log);
        requireEpochAndTime(log, snapshot);
        List<ArchivedFile> files = manifest.files().stream()
                .map(file -> new ArchivedFile(root + file.path(), file))
                .toList();
        return new VerifiedBackup(
                archive,
                Optional.of(manifest),
                snapshot,
                manifest.clusterId(),
                manifest.epoch(),
                manifest.follows(),
                manifest.last(),
                manifest.lastStampMillis(),
                manifest.stateAtLast(),
                files,
                List.of());
    }

    private SnapshotManifest snapshot(byte[] json) throws BackupInvalidException {
        if (json == null) {
            throw invalid("it has no " + snapshotManifest());
        }
        SnapshotManifest snapshot = decode(json);
        boolean sameState =
                snapshot.stateHash().equals(manifest.stateHash()) && snapshot.keyCount() == manifest.keyCount();
        if (!snapshot.position().equals(manifest.follows())
                || !snapshot.clusterId().equals(manifest.clusterId())
                || manifest.describesSnapshot() && !sameState) {
            throw invalid("its manifest does not match the manifest of its snapshot");
        }
        requireFiles(snapshot, snapshotDirectory());
        return snapshot;
    }

    private SnapshotManifest decode(byte[] json) throws BackupInvalidException {
        try {
            return ManifestFile.decode(archive, json);
        } catch (SnapshotInvalidException e) {
            throw invalid("its snapshot is not valid: " + e.reason());
        }
    }

    /**
     * Both manifests must name the same files. The outer digests were checked; the inner ones are what a node checks.
     */
    private void requireFiles(SnapshotManifest snapshot, String directory) throws BackupInvalidException {
        Map<String, BackupFileEntry> outer = new HashMap<>();
        for (BackupFileEntry file : manifest.files()) {
            if (!file.isSegment()) {
                outer.put(file.path(), file);
            }
        }
        outer.remove(directory + SnapshotManifest.FILE_NAME);
        for (SnapshotFileEntry inner : snapshot.files()) {
            BackupFileEntry file = outer.remove(directory + inner.name());
            if (file == null
                    || file.sizeBytes() != inner.sizeBytes()
                    || !file.sha256().equals(inner.sha256())) {
                throw invalid("its snapshot needs " + inner.name() + ", which is missing or different");
            }
        }
        if (!outer.isEmpty()) {
            throw invalid(outer.keySet().iterator().next() + " belongs to no snapshot");
        }
    }

    private void requireLog(WalReport log) throws BackupInvalidException {
        if (!(log.verdict() instanceof WalVerdict.Whole)) {
            throw invalid("its log is not intact: " + log.verdict().describe());
        }
        LogPosition before = manifest.follows();
        if (log.segments().isEmpty()) {
            if (!manifest.last().equals(before)) {
                throw invalid("it has no log, but its manifest says that it ends at " + manifest.last());
            }
            return;
        }
        boolean follows = log.firstIndex() == before.index() + 1 && log.termBefore() == before.term();
        if (!follows || !new LogPosition(log.lastTerm(), log.lastIndex()).equals(manifest.last())) {
            throw invalid(
                    "its log has entries " + log.firstIndex() + " to " + log.lastIndex() + ", but its manifest says "
                            + (before.index() + 1) + " to " + manifest.last().index());
        }
    }

    /** The facts on which chains of archives and point-in-time restores depend. */
    private void requireEpochAndTime(WalReport log, Optional<SnapshotManifest> snapshot) throws BackupInvalidException {
        List<SegmentInfo> segments = log.segments();
        long first = snapshot.map(SnapshotManifest::epoch)
                .orElse(segments.isEmpty() ? manifest.epoch() : segments.get(0).epoch());
        long last =
                segments.isEmpty() ? first : segments.get(segments.size() - 1).epoch();
        // An incremental archive has one epoch; a snapshot may have founded the next one, and a whole log has them all.
        boolean incremental = snapshot.isEmpty() && manifest.follows().index() > 0;
        if (Math.max(first, last) != manifest.epoch() || incremental && first != last) {
            throw invalid("its entries are from epochs " + first + " to " + last + ", but its manifest says "
                    + manifest.epoch());
        }
        long stamp = Math.max(snapshot.map(SnapshotManifest::stampMillis).orElse(0L), log.lastStampMillis());
        // Alone, the log of a continuation may have lower stamps than the state, whose time never goes back.
        boolean consistent =
                snapshot.isPresent() ? stamp == manifest.lastStampMillis() : stamp <= manifest.lastStampMillis();
        if (!consistent) {
            throw invalid("its last entry is from " + Instant.ofEpochMilli(stamp) + ", but its manifest says "
                    + Instant.ofEpochMilli(manifest.lastStampMillis()));
        }
    }

    private BackupInvalidException invalid(String reason) {
        return new BackupInvalidException(archive, reason);
    }
}

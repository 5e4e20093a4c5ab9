package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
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

/**
 * Verifies an archive written by {@link BackupWriter} against its manifest, which is the first file and lists all other
 * files.
 */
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

    /**
     * Starts verification from an archive's first file.
     *
     * @return empty if the file is not a manifest, which indicates a plain {@code tar} archive
     */
    static Optional<NativeArchiveVerifier> begin(Path archive, TarEntry first, ArchiveEntryContent content)
            throws IOException {
        if (!isManifest(first.path())) {
            return Optional.empty();
        }
        ArchiveScanCollector.requireManifestSize(archive, first);
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        content.copyTo(json);
        BackupManifest manifest = BackupManifestCodec.decode(archive, json.toByteArray());
        return Optional.of(new NativeArchiveVerifier(archive, ArchiveScanCollector.parent(first.path()), manifest));
    }

    /** Returns whether the path is a manifest directly under the top-level directory. */
    private static boolean isManifest(String path) {
        int slash = path.indexOf('/');
        return slash > 0 && path.substring(slash + 1).equals(BackupManifest.FILE_NAME);
    }

    BackupManifest manifest() {
        return manifest;
    }

    /** Returns the archive's top-level directory, with a trailing slash. */
    String root() {
        return root;
    }

    /** Returns an entry's path relative to the data directory. */
    String relativePath(TarEntry entry) {
        return entry.path().substring(root.length());
    }

    /** Checks an entry's name and size against the manifest before it is extracted. */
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

    /** Returns the snapshot manifest's path relative to the data directory. */
    String snapshotManifest() {
        return snapshotDirectory() + SnapshotManifest.FILE_NAME;
    }

    private String snapshotDirectory() {
        return "snapshots/snapshot-" + manifest.follows().index() + "/";
    }

    /**
     * Completes verification after all files have been read.
     *
     * @param snapshotManifest the snapshot manifest's content; {@code null} if there was none
     * @param segments the directory that the log was extracted to
     */
    VerifiedBackup finish(Disk disk, byte[] snapshotManifest, Path segments) throws IOException {
        if (!missing.isEmpty()) {
            throw invalid(missing.keySet().stream().sorted().findFirst().orElseThrow() + " is missing");
        }
        Optional<SnapshotManifest> snapshot =
                manifest.hasSnapshot() ? Optional.of(snapshot(snapshotManifest)) : Optional.empty();
        ArchiveTimesCollector stamps =
                new ArchiveTimesCollector(manifest.follows().index());
        WalReport log =
                new WalScanner(disk, segments).expecting(manifest.clusterId()).run(stamps);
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
                stamps.times(manifest.createdMillis(), manifest.currentAtMillis()),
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
            return SnapshotManifestCodec.decode(archive, json);
        } catch (SnapshotInvalidException e) {
            throw invalid("its snapshot is not valid: " + e.reason());
        }
    }

    /**
     * Checks that both manifests list the same files. The backup manifest's digests were verified, but a node checks
     * the snapshot manifest's digests.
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

    /** Checks the epoch and timestamp, which backup chains and point-in-time restores rely on. */
    private void requireEpochAndTime(WalReport log, Optional<SnapshotManifest> snapshot) throws BackupInvalidException {
        List<SegmentInfo> segments = log.segments();
        long first = snapshot.map(SnapshotManifest::epoch)
                .orElse(segments.isEmpty() ? manifest.epoch() : segments.get(0).epoch());
        long last =
                segments.isEmpty() ? first : segments.get(segments.size() - 1).epoch();
        // An incremental backup has one epoch. A snapshot may start the next epoch, and a complete log spans all
        // epochs.
        boolean incremental = snapshot.isEmpty() && manifest.follows().index() > 0;
        if (Math.max(first, last) != manifest.epoch() || incremental && first != last) {
            throw invalid("its entries are from epochs " + first + " to " + last + ", but its manifest says "
                    + manifest.epoch());
        }
        long stamp = Math.max(snapshot.map(SnapshotManifest::stampMillis).orElse(0L), log.lastStampMillis());
        // An incremental backup's log may have earlier timestamps than the state, whose clock never moves backward.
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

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
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies a plain {@code tar} archive of a data directory, or of its {@code snapshots/} with or without the log. The
 * data is checked against the snapshot's own manifest. The log is used if it continues the snapshot, and is otherwise
 * skipped with a warning. A corrupt snapshot is skipped only if an older snapshot and the log reach at least the same
 * index.
 */
final class PlainTarVerifier {
    private static final Pattern SNAPSHOT_MANIFEST =
            Pattern.compile("(|.*/)snapshots/snapshot-(\\d{1,19})/MANIFEST\\.json");

    /**
     * A usable snapshot in the archive.
     *
     * @param root the leading path, which is either empty or ends with a slash
     */
    private record Candidate(String root, String directory, SnapshotManifest manifest) {}

    private final Disk disk;
    private final Path archive;
    private final ArchiveScanCollector scanned;
    private final List<String> warnings = new ArrayList<>();
    private long highestUnusable = -1;

    PlainTarVerifier(Disk disk, Path archive, ArchiveScanCollector scanned) {
        this.disk = disk;
        this.archive = archive;
        this.scanned = scanned;
    }

    VerifiedBackup finish() throws IOException {
        Candidate chosen = highest(candidates());
        List<ArchivedFile> files = snapshotFiles(chosen);
        ArchiveTimesCollector stamps =
                new ArchiveTimesCollector(chosen.manifest().index());
        WalReport log = new WalScanner(disk, scanned.segmentsOf(chosen.root()))
                .expecting(chosen.manifest().clusterId())
                .run(stamps);
        boolean usesLog = continuesSnapshot(log, chosen.manifest());
        if (usesLog) {
            for (SegmentInfo segment : log.segments()) {
                String name = segment.file().getFileName().toString();
                files.add(archived(chosen.root(), name));
            }
        }
        SnapshotManifest snapshot = chosen.manifest();
        LogPosition last = usesLog ? new LogPosition(log.lastTerm(), log.lastIndex()) : snapshot.position();
        if (last.index() < highestUnusable) {
            throw invalid(warnings.get(0));
        }
        return new VerifiedBackup(
                archive,
                Optional.empty(),
                Optional.of(snapshot),
                snapshot.clusterId(),
                usesLog ? Math.max(snapshot.epoch(), epochOf(log)) : snapshot.epoch(),
                snapshot.position(),
                last,
                usesLog ? Math.max(snapshot.stampMillis(), log.lastStampMillis()) : snapshot.stampMillis(),
                usesLog ? stamps.times(null, null) : ArchiveTimes.endingAt(snapshot.stampMillis()),
                last.equals(snapshot.position()) ? Optional.of(ArchivedStateSummary.of(snapshot)) : Optional.empty(),
                files,
                warnings);
    }

    /**
     * Returns the usable snapshots of the outermost data directory, which may contain older directories that were set
     * aside.
     */
    private List<Candidate> candidates() throws BackupInvalidException {
        TreeMap<String, List<Candidate>> roots =
                new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        for (Map.Entry<String, byte[]> manifest : scanned.manifests().entrySet()) {
            Matcher matcher = SNAPSHOT_MANIFEST.matcher(manifest.getKey());
            if (matcher.matches()) {
                candidate(matcher, manifest.getValue())
                        .ifPresent(found -> roots.computeIfAbsent(found.root(), root -> new ArrayList<>())
                                .add(found));
            }
        }
        if (roots.isEmpty()) {
            throw invalid(
                    warnings.isEmpty()
                            ? "it contains no snapshot"
                            : "it contains no usable snapshot: " + warnings.get(0));
        }
        List<String> names = new ArrayList<>(roots.keySet());
        if (names.size() > 1 && depth(names.get(0)) == depth(names.get(1))) {
            throw invalid("it contains two data directories, " + names.get(0) + " and " + names.get(1));
        }
        return roots.get(names.get(0));
    }

    private static long depth(String root) {
        return root.chars().filter(character -> character == '/').count();
    }

    private Optional<Candidate> candidate(Matcher matcher, byte[] json) {
        String directory = matcher.group(1) + "snapshots/snapshot-" + matcher.group(2) + "/";
        try {
            SnapshotManifest manifest = SnapshotManifestCodec.decode(archive, json);
            if (!String.valueOf(manifest.index()).equals(matcher.group(2))) {
                throw new SnapshotInvalidException(archive, "its manifest is for index " + manifest.index());
            }
            requireFiles(directory, manifest);
            return Optional.of(new Candidate(matcher.group(1), directory, manifest));
        } catch (SnapshotInvalidException e) {
            warnings.add(directory + " cannot be used: " + e.reason());
            highestUnusable = Math.max(highestUnusable, index(matcher.group(2)));
            return Optional.empty();
        }
    }

    /** Parses an index, treating overflow as the maximum value. */
    private static long index(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return Long.MAX_VALUE;
        }
    }

    private void requireFiles(String directory, SnapshotManifest manifest) throws SnapshotInvalidException {
        for (SnapshotFileEntry file : manifest.files()) {
            ScannedArchiveFile found = scanned.files().get(directory + file.name());
            if (found == null) {
                throw new SnapshotInvalidException(archive, "file " + file.name() + " is missing");
            }
            if (found.sizeBytes() != file.sizeBytes() || !found.sha256().equals(file.sha256())) {
                throw new SnapshotInvalidException(archive, "file " + file.name() + " is corrupt");
            }
        }
    }

    private static Candidate highest(List<Candidate> candidates) {
        return candidates.stream()
                .max(Comparator.comparingLong(candidate -> candidate.manifest().index()))
                .orElseThrow();
    }

    private List<ArchivedFile> snapshotFiles(Candidate chosen) throws BackupInvalidException {
        List<ArchivedFile> files = new ArrayList<>();
        String relativePath = chosen.directory().substring(chosen.root().length());
        files.add(archived(chosen.root(), relativePath + SnapshotManifest.FILE_NAME));
        for (SnapshotFileEntry file : chosen.manifest().files()) {
            files.add(archived(chosen.root(), relativePath + file.name()));
        }
        if (files.stream().map(ArchivedFile::pathInArchive).distinct().count() < files.size()) {
            throw invalid("two files of " + chosen.directory() + " are links to the same one");
        }
        return files;
    }

    private ArchivedFile archived(String root, String relativePath) {
        ScannedArchiveFile found = scanned.files().get(root + relativePath);
        return new ArchivedFile(
                scanned.content(root + relativePath),
                new BackupFileEntry(relativePath, found.sizeBytes(), found.sha256()));
    }

    /** Returns whether the log extends the snapshot without a gap and belongs to the same history. */
    private boolean continuesSnapshot(WalReport log, SnapshotManifest snapshot) throws IOException {
        if (log.verdict() instanceof WalVerdict.Fault fault) {
            warnings.add("the log is not used: " + fault.describe());
            return false;
        }
        if (log.segments().isEmpty() || log.lastIndex() <= snapshot.index()) {
            return false;
        }
        if (log.firstIndex() > snapshot.index() + 1) {
            warnings.add("the log is not used: it starts at entry " + log.firstIndex() + ", but the snapshot ends with "
                    + snapshot.index());
            return false;
        }
        long term = termAt(log, snapshot.index());
        // After a reset, the log starts at the end of its snapshot and does not record that entry's term.
        boolean known = term != 0;
        if (known && term != snapshot.term()) {
            warnings.add("the log is not used: its entry " + snapshot.index() + " has term " + term
                    + ", but the snapshot says " + snapshot.term());
            return false;
        }
        if (log.verdict() instanceof WalVerdict.TornTail) {
            warnings.add("the end of the log is torn: " + log.verdict().describe());
        }
        return true;
    }

    private static long epochOf(WalReport log) {
        return log.segments().get(log.segments().size() - 1).epoch();
    }

    /** Returns the entry's term, or 0 if the log starts right after the entry and does not record its term. */
    private long termAt(WalReport log, long index) throws IOException {
        if (log.firstIndex() == index + 1) {
            return log.termBefore();
        }
        long[] term = new long[1];
        new WalScanner(disk, log.segments().get(0).file().getParent())
                .upTo(index)
                .run((entry, file, offset, length) -> {
                    if (entry.index() == index) {
                        term[0] = entry.term();
                    }
                });
        return term[0];
    }

    private BackupInvalidException invalid(String reason) {
        return new BackupInvalidException(archive, reason);
    }
}

package io.raftkv.snapshot;

import io.raftkv.disk.Disk;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.util.Check;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the {@code snapshots/} directory: publishes snapshots, selects the snapshot for startup and prunes old
 * snapshots.
 *
 * <p>Thread-safe. Publishing and pruning are mutually exclusive. Acquire a {@link SnapshotHold} before reading a
 * snapshot that might be pruned.
 */
public final class SnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
    private static final String PREFIX = "snapshot-";
    // The leading dot keeps startup and operators from mistaking these directories for snapshots.
    private static final String STAGING_PREFIX = ".staging-";
    private static final String DISCARDED_PREFIX = ".discarded-";
    /** Matches hidden files and the directory at the root of every ext4 file system. */
    private static final Pattern IGNORED_NAMES = Pattern.compile("\\..*|lost\\+found");

    private final Disk disk;
    private final Path directory;
    private final PublishedMarkerFile markerFile;
    private final boolean verifyDigests;
    private final Map<Path, Integer> holds = new HashMap<>();
    private long stagingCount;
    /** The retention count of the last {@link #prune} if it skipped a held snapshot, otherwise 0. */
    private int deferredKeepCount;
    /** An fsync failure that could not be reported. The next publication throws it, which stops the node. */
    private IOException fsyncFailure;

    public SnapshotStore(Disk disk, Path dataDirectory) {
        this(disk, dataDirectory, true);
    }

    private SnapshotStore(Disk disk, Path dataDirectory, boolean verifyDigests) {
        this.verifyDigests = verifyDigests;
        this.disk = disk;
        this.directory = dataDirectory.resolve("snapshots");
        this.markerFile = new PublishedMarkerFile(disk, dataDirectory);
    }

    /** Returns a store for inspection only, which never verifies a snapshot further than {@link #candidates} does. */
    public static SnapshotStore withoutDigests(Disk disk, Path dataDirectory) {
        return new SnapshotStore(disk, dataDirectory, false);
    }

    public Path directory() {
        return directory;
    }

    /**
     * Deletes the remains of an interrupted publication or pruning, and fsyncs the directory. A killed process may have
     * left a snapshot's directory entry only in the page cache, and log compaction relies on that snapshot. Call this
     * at startup, before anything else uses the directory.
     */
    public synchronized void removeLeftovers() throws IOException {
        if (disk.exists(directory)) {
            disk.syncDirectory(directory);
        }
        for (Path path : disk.list(directory)) {
            String name = path.getFileName().toString();
            if (name.startsWith(STAGING_PREFIX) || name.startsWith(DISCARDED_PREFIX)) {
                disk.deleteTree(path);
                LOG.info("unfinished snapshot removed path={}", path);
            }
        }
    }

    /**
     * Returns all {@code snapshot-…} directories after a quick verification, with usable snapshots first, in descending
     * order.
     */
    public List<SnapshotCandidate> candidates() throws IOException {
        PublishedMarker published = markerFile.read();
        List<SnapshotCandidate> candidates = new ArrayList<>();
        for (Path path : disk.list(directory)) {
            if (path.getFileName().toString().startsWith(PREFIX) && disk.isDirectory(path)) {
                candidates.add(inspect(path, published));
            }
        }
        candidates.sort(SnapshotCandidate.HIGHEST_FIRST);
        return candidates;
    }

    /**
     * Verifies the snapshot selected for startup: fully if an operator imported it, and otherwise at the level of
     * {@link SnapshotVerificationLevel#START}.
     *
     * @return the candidate, or a rejected copy with the reason
     */
    public SnapshotCandidate verifyForStartup(SnapshotCandidate candidate) throws IOException {
        if (!candidate.isUsable() || !verifyDigests) {
            return candidate;
        }
        try {
            (candidate.broughtIn() ? SnapshotVerificationLevel.FULL : SnapshotVerificationLevel.START)
                    .verify(disk, candidate.directory());
            return candidate;
        } catch (SnapshotInvalidException e) {
            return candidate.rejected(e.reason());
        }
    }

    /** Returns the reason why the {@code published} file cannot be trusted, if any. */
    public Optional<String> markerDamage() throws IOException {
        return markerFile.read().damage();
    }

    /** Returns the directory entries that are not snapshots, such as a copy nested one level too deep. */
    public List<Path> unexpectedFiles() throws IOException {
        List<Path> unexpectedFiles = new ArrayList<>();
        for (Path path : disk.list(directory)) {
            String name = path.getFileName().toString();
            boolean expected = IGNORED_NAMES.matcher(name).matches();
            if (!expected && !(name.startsWith(PREFIX) && disk.isDirectory(path))) {
                unexpectedFiles.add(path);
            }
        }
        return unexpectedFiles;
    }

    /** Returns the highest usable snapshot. */
    public Optional<PublishedSnapshot> newest() throws IOException {
        return usable().findFirst();
    }

    /**
     * Selects the snapshot to start from: the highest imported snapshot, fully verified, or the highest overall if none
     * was imported. Selects nothing if all imported snapshots are damaged, because the node's own snapshot would
     * silently undo a restore. Also selects nothing if the marker file is needed to distinguish them and is damaged.
     */
    public SnapshotSelection choose() throws IOException {
        List<SnapshotCandidate> candidates = candidates();
        Optional<String> markerDamage = markerDamage();
        if (markerDamage.isPresent() && candidates.size() > 1) {
            String reason = markerDamage.get()
                    + ", so the node cannot tell whether an operator restored this snapshot. Keep only"
                    + " the one that you want in snapshots/, or delete that file to use the newest one";
            return new SnapshotSelection(
                    Optional.empty(),
                    false,
                    candidates.stream().map(each -> each.rejected(reason)).toList());
        }
        boolean imported = candidates.stream().anyMatch(SnapshotCandidate::broughtIn);
        Optional<PublishedSnapshot> chosen = Optional.empty();
        List<SnapshotCandidate> others = new ArrayList<>();
        for (SnapshotCandidate candidate : candidates) {
            boolean eligible = chosen.isEmpty() && candidate.broughtIn() == imported;
            SnapshotCandidate checked = eligible ? verifyForStartup(candidate) : candidate;
            if (eligible && checked.isUsable()) {
                chosen = checked.snapshot();
            } else {
                others.add(checked);
            }
        }
        return new SnapshotSelection(chosen, imported, others);
    }

    /**
     * Marks all snapshots as this node's own, as publishing also does. Call this after startup has used an imported
     * snapshot and set the others aside.
     */
    public synchronized void markAllPublished() throws IOException {
        markerFile.write(usable().toList());
    }

    /** Returns an unused path in which to build a snapshot. */
    public synchronized Path newStaging() throws IOException {
        disk.createDirectories(directory);
        stagingCount++;
        return directory.resolve(STAGING_PREFIX + ProcessHandle.current().pid() + "-" + stagingCount);
    }

    /**
     * Writes the manifest and renames a staging directory to its final name. The other files must already be fsynced.
     *
     * @return the new snapshot, or an existing snapshot with the same name and content
     * @throws SnapshotInvalidException if a different or damaged snapshot exists at that index
     */
    public synchronized PublishedSnapshot publish(Path staging, SnapshotManifest manifest) throws IOException {
        if (fsyncFailure != null) {
            throw new IOException("an earlier change in " + directory + " was not synced to disk", fsyncFailure);
        }
        byte[] encoded = SnapshotManifestCodec.encode(manifest);
        Path target = directory.resolve(PREFIX + manifest.index());
        if (disk.exists(target)) {
            PublishedSnapshot existing = requireSameState(target, manifest);
            disk.deleteTree(staging);
            return existing;
        }
        SnapshotManifestCodec.write(disk, staging, encoded);
        disk.syncDirectory(staging);
        PublishedSnapshot published = new PublishedSnapshot(target, manifest, Sha256.of(encoded));
        // Write the marker before the rename, so that a crash in between cannot make this snapshot look imported.
        markerFile.write(Stream.concat(usable(), Stream.of(published)).toList());
        disk.rename(staging, target);
        disk.syncDirectory(directory);
        return published;
    }

    /** Protects the snapshot from {@link #prune} until the hold is closed. Closing it prunes if necessary. */
    public synchronized SnapshotHold hold(PublishedSnapshot snapshot) {
        Path path = snapshot.directory();
        holds.merge(path, 1, Integer::sum);
        return () -> release(path);
    }

    /** Finds and holds the lowest usable snapshot at or above an index. */
    public synchronized Optional<HeldSnapshot> holdLowest(long indexMin) throws IOException {
        return usable().filter(snapshot -> snapshot.manifest().index() >= indexMin)
                .min(Comparator.comparingLong(snapshot -> snapshot.manifest().index()))
                .map(snapshot -> new HeldSnapshot(snapshot, hold(snapshot)));
    }

    private synchronized void release(Path path) {
        holds.computeIfPresent(path, (held, count) -> count == 1 ? null : count - 1);
        if (deferredKeepCount > 0 && !holds.containsKey(path)) {
            try {
                prune(deferredKeepCount);
            } catch (IOException e) {
                LOG.warn("cannot delete old snapshots reason={}", e.toString());
                fsyncFailure = FsyncFailedException.isCauseOf(e) ? e : fsyncFailure;
            }
        }
    }

    /**
     * Deletes the lowest usable snapshots until {@code keep} remain. Never deletes the latest snapshot, a held snapshot
     * or an unreadable snapshot, which is kept for diagnosis.
     *
     * @return the number deleted
     */
    public synchronized int prune(int keep) throws IOException {
        Check.argument(keep >= 1, "at least the newest snapshot is kept: %s", keep);
        int deleted = 0;
        deferredKeepCount = 0;
        for (PublishedSnapshot snapshot : usable().skip(keep).toList()) {
            if (holds.containsKey(snapshot.directory())) {
                deferredKeepCount = keep;
                continue;
            }
            // Rename first, so that a crash during deletion does not leave a damaged snapshot for the next start.
            Path discarded =
                    directory.resolve(DISCARDED_PREFIX + snapshot.directory().getFileName());
            disk.rename(snapshot.directory(), discarded);
            disk.syncDirectory(directory);
            disk.deleteTree(discarded);
            deleted++;
            LOG.info("old snapshot deleted path={}", snapshot.directory());
        }
        return deleted;
    }

    /** Deletes the snapshots older than {@code kept}, except those that are held. */
    public synchronized void pruneBefore(PublishedSnapshot kept) throws IOException {
        int position = usable().map(PublishedSnapshot::directory).toList().indexOf(kept.directory());
        if (position < 0) {
            throw new SnapshotInvalidException(kept.directory(), "it is no longer usable");
        }
        prune(position + 1);
    }

    private Stream<PublishedSnapshot> usable() throws IOException {
        return candidates().stream().flatMap(candidates -> candidates.snapshot().stream());
    }

    private SnapshotCandidate inspect(Path path, PublishedMarker published) throws IOException {
        try {
            SnapshotManifest manifest = SnapshotVerificationLevel.QUICK.verify(disk, path);
            if (!path.getFileName().toString().equals(PREFIX + manifest.index())) {
                throw new SnapshotInvalidException(path, "its manifest is for index " + manifest.index());
            }
            PublishedSnapshot snapshot =
                    new PublishedSnapshot(path, manifest, Sha256.of(SnapshotManifestCodec.readBytes(disk, path)));
            return new SnapshotCandidate(path, Optional.of(snapshot), "", published.isImported(snapshot));
        } catch (SnapshotInvalidException e) {
            return new SnapshotCandidate(path, Optional.empty(), e.reason(), published.isModifiedAfterMarker(path));
        }
    }

    private PublishedSnapshot requireSameState(Path target, SnapshotManifest manifest) throws IOException {
        SnapshotManifest existing = SnapshotVerificationLevel.QUICK.verify(disk, target);
        if (!existing.position().equals(manifest.position())
                || !existing.clusterId().equals(manifest.clusterId())
                || !existing.stateHash().equals(manifest.stateHash())) {
            throw new SnapshotInvalidException(target, "there is already another snapshot with the same index");
        }
        return new PublishedSnapshot(target, existing, Sha256.of(SnapshotManifestCodec.readBytes(disk, target)));
    }
}

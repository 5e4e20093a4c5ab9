package io.raftkv.snapshot;

import io.raftkv.disk.Disk;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.util.Check;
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
 * The directory {@code snapshots/}: which snapshots are published, which one a start uses, and how many are kept.
 *
 * <p>Safe for any thread. Publishing and pruning exclude each other. To read a snapshot that might be pruned, take a
 * {@link SnapshotHold} first.
 */
public final class SnapshotStore {
    private static final Logger log = LoggerFactory.getLogger(SnapshotStore.class);
    private static final String PREFIX = "snapshot-";
    // They start with a dot, so that neither a start nor an operator takes them for snapshots.
    private static final String STAGING_PREFIX = ".staging-";
    private static final String DISCARDED_PREFIX = ".discarded-";
    /** What is hidden, and what every ext4 has at its root. */
    private static final Pattern IGNORED_NAMES = Pattern.compile("\\..*|lost\\+found");

    private final Disk disk;
    private final Path directory;
    private final PublishedMarkerFile markerFile;
    private final boolean verifyDigests;
    private final Map<Path, Integer> holds = new HashMap<>();
    private long stagingCount;
    /** What the last {@link #prune} was to keep, if it had to leave a held one; else 0. */
    private int deferredKeepCount;
    /** From a change whose failure could not be reported. The next publication reports it, and the node stops. */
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

    /** For looking only: a snapshot to build on is verified no further than {@link #candidates} does. */
    public static SnapshotStore withoutDigests(Disk disk, Path dataDirectory) {
        return new SnapshotStore(disk, dataDirectory, false);
    }

    public Path directory() {
        return directory;
    }

    /**
     * Deletes what an interrupted publication or pruning left, and forces the names of the remaining snapshots. A
     * killed process may have left the name of a snapshot only in the page cache, and the log is deleted because that
     * snapshot exists. Call this at the start, before anything else uses the directory.
     */
    public synchronized void removeLeftovers() throws IOException {
        if (disk.exists(directory)) {
            disk.syncDirectory(directory);
        }
        for (Path path : disk.list(directory)) {
            String name = path.getFileName().toString();
            if (name.startsWith(STAGING_PREFIX) || name.startsWith(DISCARDED_PREFIX)) {
                disk.deleteTree(path);
                log.info("unfinished snapshot removed path={}", path);
            }
        }
    }

    /** Every directory {@code snapshot-…}, usable ones first and the highest of them at the top; verified QUICK. */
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
     * Verifies the snapshot that a start is about to use: every byte if an operator copied it in, and otherwise as much
     * as {@link SnapshotVerification#START} says.
     *
     * @return the same, or rejected with what is wrong
     */
    public SnapshotCandidate verifyForStartup(SnapshotCandidate candidate) throws IOException {
        if (!candidate.isUsable() || !verifyDigests) {
            return candidate;
        }
        try {
            (candidate.broughtIn() ? SnapshotVerification.FULL : SnapshotVerification.START)
                    .verify(disk, candidate.directory());
            return candidate;
        } catch (SnapshotInvalidException e) {
            return candidate.rejected(e.reason());
        }
    }

    /** Why the file {@code published} cannot be trusted, if so. */
    public Optional<String> markerDamage() throws IOException {
        return markerFile.read().damage();
    }

    /** Files and directories here that are not snapshots, for example a copy that went one level too deep. */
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

    /** The highest usable snapshot. */
    public Optional<PublishedSnapshot> newest() throws IOException {
        return usable().findFirst();
    }

    /**
     * The snapshot to start from: the highest one that an operator copied in, with every byte verified. If there are
     * none, the highest of all. If all copied ones are damaged, none is chosen, because using the node's own snapshot
     * would silently undo a restore. None is chosen either if the file that distinguishes them is damaged.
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
     * Declares all snapshots here to be this node's own. Call it after a start has used the copied one and set the
     * others aside. Publishing does the same.
     */
    public synchronized void markAllPublished() throws IOException {
        markerFile.write(usable().toList());
    }

    /** An unused name in this directory, under which a snapshot can be built. */
    public synchronized Path newStaging() throws IOException {
        disk.createDirectories(directory);
        stagingCount++;
        return directory.resolve(STAGING_PREFIX + ProcessHandle.current().pid() + "-" + stagingCount);
    }

    /**
     * Gives a finished directory its final name. Its files must already be forced to disk; the manifest is written
     * here.
     *
     * @return the snapshot, or the one that already had this name and content
     * @throws SnapshotInvalidException if a different or damaged snapshot of that index is in the way
     */
    public synchronized PublishedSnapshot publish(Path staging, SnapshotManifest manifest) throws IOException {
        if (fsyncFailure != null) {
            throw new IOException("an earlier change in " + directory + " was not synced to disk", fsyncFailure);
        }
        byte[] encoded = ManifestFile.encode(manifest);
        Path target = directory.resolve(PREFIX + manifest.index());
        if (disk.exists(target)) {
            PublishedSnapshot existing = requireSameState(target, manifest);
            disk.deleteTree(staging);
            return existing;
        }
        ManifestFile.write(disk, staging, encoded);
        disk.syncDirectory(staging);
        PublishedSnapshot published = new PublishedSnapshot(target, manifest, FileDigest.sha256(encoded));
        // Before the rename. If there is a crash in between, our own snapshot must not look like a copied one.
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

    /** Finds the lowest usable snapshot from an index on, and protects it. */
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
                log.warn("cannot delete old snapshots reason={}", e.toString());
                fsyncFailure = FsyncFailedException.isCauseOf(e) ? e : fsyncFailure;
            }
        }
    }

    /**
     * Deletes the lowest usable snapshots until {@code keep} are left. Never deletes the newest one, one that is held,
     * or one that cannot be read, because that is evidence.
     *
     * @return how many were deleted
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
            // If it were deleted under its own name, a crash would leave a damaged snapshot for the next start.
            Path discarded =
                    directory.resolve(DISCARDED_PREFIX + snapshot.directory().getFileName());
            disk.rename(snapshot.directory(), discarded);
            disk.syncDirectory(directory);
            disk.deleteTree(discarded);
            deleted++;
            log.info("old snapshot deleted path={}", snapshot.directory());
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
            SnapshotManifest manifest = SnapshotVerification.QUICK.verify(disk, path);
            if (!path.getFileName().toString().equals(PREFIX + manifest.index())) {
                throw new SnapshotInvalidException(path, "its manifest is for index " + manifest.index());
            }
            PublishedSnapshot snapshot =
                    new PublishedSnapshot(path, manifest, FileDigest.sha256(ManifestFile.readBytes(disk, path)));
            return new SnapshotCandidate(path, Optional.of(snapshot), "", published.isImported(snapshot));
        } catch (SnapshotInvalidException e) {
            return new SnapshotCandidate(path, Optional.empty(), e.reason(), published.isModifiedAfterMarker(path));
        }
    }

    private PublishedSnapshot requireSameState(Path target, SnapshotManifest manifest) throws IOException {
        SnapshotManifest existing = SnapshotVerification.QUICK.verify(disk, target);
        if (!existing.position().equals(manifest.position())
                || !existing.clusterId().equals(manifest.clusterId())
                || !existing.stateHash().equals(manifest.stateHash())) {
            throw new SnapshotInvalidException(target, "there is already another snapshot with the same index");
        }
        return new PublishedSnapshot(target, existing, FileDigest.sha256(ManifestFile.readBytes(disk, target)));
    }
}

package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.RetainedFiles;
import io.raftkv.raft.RaftEngine;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotHold;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * One run that frees the disk space of deleted values. Snapshots are hard links to the database's tables, so compacting
 * the database frees nothing until the snapshots are replaced too. If the new tables do not fit beside the old ones, the
 * two steps alternate.
 */
final class DatabaseCompactionRun {
    private static final int ROUNDS_WITHOUT_GAIN_MAX = 3;
    private static final long GAIN_BYTES_MIN = 1 << 20;
    private static final Duration ENTRY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration BACKUP_INTERVAL_MAX = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(50);

    private final NodeResources parts;
    private final RaftEngine engine;
    private final DiskReserveGuard reserve;
    private final BackupLogRetention backupRetention;
    private final Duration releaseTimeout;
    private final Wal wal;
    private final Set<SnapshotFileEntry> verified = new HashSet<>();
    private volatile Optional<Long> purgeRevision = Optional.empty();
    private long startRevision;

    /** @param releaseTimeout how long to wait for a reader or a backup to release old data; zero if space is urgent */
    DatabaseCompactionRun(
            NodeResources parts,
            RaftEngine engine,
            DiskReserveGuard reserve,
            BackupLogRetention backupRetention,
            Duration releaseTimeout) {
        this.backupRetention = backupRetention;
        this.releaseTimeout = releaseTimeout;
        this.parts = parts;
        this.engine = engine;
        this.reserve = reserve;
        this.wal = parts.wal().wal();
    }

    CompactResponse run() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        long freeBefore = freeBytes();
        if (reserve.isLow()) {
            deleteBeforeNewestSnapshot();
        }
        // A follower must first apply every delete that was acknowledged before the request.
        new ReadBarrier(engine, ENTRY_TIMEOUT).await().join();
        awaitHistoryPruned();
        startRevision = parts.state().header().revision();
        List<RetainedFiles> retained = purge();
        return new CompactResponse(
                parts.self().nodeId(),
                freeBefore,
                freeBytes(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                retained.isEmpty()
                        ? null
                        : retained.stream().map(RetainedFiles::describe).collect(Collectors.joining(". ")),
                retained);
    }

    /** Removes the values that have been deleted so far, and returns the files that may still hold some. */
    private List<RetainedFiles> purge() throws IOException, InterruptedException {
        RebuildableKeySpace state = parts.state();
        int generation = state.generationCount();
        boolean viewsClosed = await(releaseTimeout, state.trackOpenViews()::getAsBoolean);
        // A background compaction keeps what the views at its start could read.
        await(releaseTimeout, () -> !state.isCompacting());
        List<Path> oldTables = state.tableFiles();

        long lastOldIndex = compactInRounds();

        RetainedFileFinder finder = new RetainedFileFinder(parts, engine, backupRetention, lastOldIndex);
        if (!releaseTimeout.isZero()) {
            awaitContinuousBackups(lastOldIndex);
        }
        backupRetention.update();
        // A short backup or a merge may still be reading the old segments.
        await(
                releaseTimeout,
                () -> wal.firstIndex() > lastOldIndex
                        || !backupRetention.retainingUpTo(lastOldIndex).isEmpty());
        List<RetainedFiles> retained = new ArrayList<>();
        if (state.generationCount() != generation) {
            retained.add(
                    finder.inDatabase("the node received the leader's snapshot meanwhile", "when it has caught up"));
        } else if (!viewsClosed) {
            retained.add(finder.inDatabase(
                    "an earlier read, such as a slow list, was still running", "when it has finished"));
        } else if (!await(releaseTimeout, () -> !state.retainsDeletedValuesIn(oldTables))) {
            retained.add(
                    state.canRewriteAllTables()
                            ? finder.inDatabase(
                                    "some old tables are still in use or were not rewritten",
                                    "when long reads have finished")
                            : finder.inDatabase(
                                    "there was too little disk space to rewrite every table",
                                    "when twice the database's size is free"));
        }
        retained.addAll(finder.outsideDatabase());
        return retained;
    }

    /** Waits for the next upload of each continuous backup that needs the old WAL, unless it is failing or infrequent. */
    private void awaitContinuousBackups(long lastOldIndex) throws IOException, InterruptedException {
        LongSupplier intervalMillis = () -> backupRetention.retainingUpTo(lastOldIndex).stream()
                .filter(backup -> !backup.behind())
                .mapToLong(backup -> backup.position().intervalMs())
                .filter(interval -> interval <= BACKUP_INTERVAL_MAX.toMillis())
                .max()
                .orElse(0);
        await(
                releaseTimeout.plusMillis(intervalMillis.getAsLong()).multipliedBy(2),
                () -> intervalMillis.getAsLong() == 0);
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    /** Returns false if the timeout elapses first. */
    private static boolean await(Duration timeout, Condition condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            Thread.sleep(POLL.toMillis());
        }
        return true;
    }

    /** Returns whether low disk space started this run. */
    boolean isUrgent() {
        return releaseTimeout.isZero();
    }

    /** Returns the revision up to which the leader must prune the revision history for this run. */
    Optional<Long> purgeRevision() {
        return purgeRevision;
    }

    /** Returns the revision of the state that this run has compacted. */
    long startRevision() {
        return startRevision;
    }

    /** Waits until the revision history holds none of the values that have been replaced so far. */
    private void awaitHistoryPruned() throws InterruptedException {
        long revision = parts.state().header().revision();
        long prunedBelow = 0;
        long deadline = 0;
        while (true) {
            Optional<RevisionsRecord> unpruned = RevisionsRecord.read(parts.state())
                    .filter(history -> history.changes() > 0 && history.prunedBelow() <= revision);
            purgeRevision = unpruned.map(history -> revision);
            if (unpruned.isEmpty()) {
                return;
            }
            if (unpruned.get().prunedBelow() > prunedBelow) {
                prunedBelow = unpruned.get().prunedBelow();
                deadline = System.nanoTime() + ENTRY_TIMEOUT.toNanos();
            } else if (System.nanoTime() - deadline > 0) {
                throw new ApiException(
                        ErrorCode.CONFLICT,
                        "the leader did not prune the revision history: check that the leader is not drained, and that it can reach this node's HTTP port");
            }
            Thread.sleep(POLL.toMillis());
        }
    }

    /** Returns the highest index that a WAL segment or snapshot with deleted values can have. */
    private long compactInRounds() throws IOException, InterruptedException {
        int roundsWithoutGain = 0;
        while (roundsWithoutGain < ROUNDS_WITHOUT_GAIN_MAX) {
            long before = freeBytes();
            boolean complete = parts.state().compact();
            long lastOldIndex = awaitEntryInNewSegment();
            backupRetention.releaseMergeBasesUpTo(lastOldIndex);
            engine.snapshot().join();
            deleteBeforeNewestSnapshot();
            if (complete) {
                return lastOldIndex;
            }
            roundsWithoutGain = freeBytes() - before < GAIN_BYTES_MIN ? roundsWithoutGain + 1 : 0;
        }
        throw new ApiException(
                ErrorCode.NO_SPACE,
                "the compaction needs more than the " + freeBytes()
                        + " bytes that are free: delete more keys, or enlarge the disk");
    }

    /**
     * Waits until a new entry is applied and is in a new WAL segment. A snapshot is named by its index, so a new one
     * needs a new entry. The leader appends empty ones while any member is compacting.
     *
     * @return the last index of the old segment
     */
    private long awaitEntryInNewSegment() throws IOException, InterruptedException {
        // An entry can be applied before it reaches this node's disk, and must not end up in the new segment.
        if (wal.awaitDurable(appliedIndex(), ENTRY_TIMEOUT)) {
            long lastIndex = wal.endSegment();
            if (await(ENTRY_TIMEOUT, () -> Math.min(wal.lastIndex(), appliedIndex()) > lastIndex)) {
                return lastIndex;
            }
        }
        throw new ApiException(
                ErrorCode.CONFLICT, "this node received no new log entry: compaction needs a working leader");
    }

    /** Reads every byte of the newest snapshot first, because it becomes this node's only copy of the data. */
    private void deleteBeforeNewestSnapshot() throws IOException {
        Optional<PublishedSnapshot> newest = parts.snapshots().newest();
        if (newest.isEmpty()) {
            return;
        }
        try (SnapshotHold held = parts.snapshots().hold(newest.get())) {
            for (SnapshotFileEntry file : newest.get().manifest().files()) {
                if (!file.name().endsWith(".sst") || verified.add(file)) {
                    SnapshotVerificationLevel.verifyFile(
                            parts.disk(), newest.get().directory(), file);
                }
            }
            parts.snapshots().pruneBefore(newest.get());
            engine.purgeLog();
        }
    }

    private long appliedIndex() {
        return parts.state().header().applied().index();
    }

    private long freeBytes() {
        reserve.measure();
        return reserve.freeBytes();
    }
}

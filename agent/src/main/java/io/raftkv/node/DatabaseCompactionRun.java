package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.raft.RaftEngine;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotHold;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One run that frees the disk space of deleted values. Snapshots are hard links to the database's tables, so compacting
 * the database frees nothing until the snapshots are replaced too. If the new tables do not fit beside the old ones, the
 * two steps alternate.
 */
final class DatabaseCompactionRun {
    private static final int ROUNDS_WITHOUT_GAIN_MAX = 3;
    private static final long GAIN_BYTES_MIN = 1 << 20;
    private static final Duration ENTRY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(50);

    private final NodeResources parts;
    private final RaftEngine engine;
    private final DiskReserveGuard reserve;
    private final Wal wal;
    private final Set<SnapshotFileEntry> verified = new HashSet<>();
    private volatile Optional<Long> purgeRevision = Optional.empty();
    private long startRevision;

    DatabaseCompactionRun(NodeResources parts, RaftEngine engine, DiskReserveGuard reserve) {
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
        long lastOldIndex = appliedIndex();
        compactInRounds();
        return new CompactResponse(
                parts.self().nodeId(),
                freeBefore,
                freeBytes(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                describeRetainedData(lastOldIndex).orElse(null));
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

    private void compactInRounds() throws IOException, InterruptedException {
        int roundsWithoutGain = 0;
        while (roundsWithoutGain < ROUNDS_WITHOUT_GAIN_MAX) {
            long before = freeBytes();
            boolean complete = parts.state().compact();
            awaitEntryInNewSegment();
            engine.snapshot().join();
            deleteBeforeNewestSnapshot();
            if (complete) {
                return;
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
     */
    private void awaitEntryInNewSegment() throws InterruptedException {
        long lastIndex = wal.endSegment();
        long startIndex = Math.max(lastIndex, appliedIndex());
        long deadline = System.nanoTime() + ENTRY_TIMEOUT.toNanos();
        while (Math.min(wal.lastIndex(), appliedIndex()) <= startIndex) {
            if (System.nanoTime() - deadline > 0) {
                throw new ApiException(
                        ErrorCode.CONFLICT,
                        "this node received no new log entry: compaction needs a leader of version 1.2 or later");
            }
            Thread.sleep(POLL.toMillis());
        }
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

    private Optional<String> describeRetainedData(long lastOldIndex) throws IOException {
        if (!parts.config().wal().compactionEnabled()) {
            return Optional.of("the WAL still holds deleted values, because wal.compaction_enabled is false");
        }
        if (wal.firstIndex() <= lastOldIndex || parts.snapshots().candidates().size() > 1) {
            return Optional.of("an older snapshot or WAL segment was kept, because it is in use or corrupt");
        }
        return Optional.empty();
    }

    private long appliedIndex() {
        return parts.state().header().applied().index();
    }

    private long freeBytes() {
        reserve.measure();
        return reserve.freeBytes();
    }
}

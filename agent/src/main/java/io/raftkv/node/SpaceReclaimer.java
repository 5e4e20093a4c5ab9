package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.raft.RaftEngine;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link DatabaseCompactionRun} on request, and automatically when free space is below the reserve. It never does so earlier,
 * because old snapshots and WAL segments can undo an accidental deletion.
 */
final class SpaceReclaimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);
    private static final Duration PAUSE_MIN = Duration.ofSeconds(5);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);
    private static final long NEVER = -1;

    private final NodeResources parts;
    private final RaftEngine engine;
    private final DiskReserveGuard reserve;
    private final BackupLogRetention backupRetention;
    private final ServingGate gate;
    private final Optional<WatchHub> watches;
    private final Consumer<Throwable> onFatalError;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("raftkv-compaction"));
    private CompletableFuture<CompactResponse> requested = CompletableFuture.completedFuture(null);
    private long nextRunNanos = System.nanoTime();
    private long compactedRevision = NEVER;
    private volatile Optional<DatabaseCompactionRun> running = Optional.empty();

    SpaceReclaimer(
            NodeResources parts,
            RaftEngine engine,
            DiskReserveGuard reserve,
            BackupLogRetention backupRetention,
            ServingGate gate,
            Optional<WatchHub> watches,
            Consumer<Throwable> onFatalError) {
        this.parts = parts;
        this.engine = engine;
        this.reserve = reserve;
        this.backupRetention = backupRetention;
        this.gate = gate;
        this.watches = watches;
        this.onFatalError = onFatalError;
    }

    void start() {
        thread.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
    }

    boolean isCompacting() {
        return running.isPresent();
    }

    boolean isReclaiming() {
        return running.filter(DatabaseCompactionRun::isUrgent).isPresent();
    }

    Optional<Long> purgeRevision() {
        return running.flatMap(DatabaseCompactionRun::purgeRevision);
    }

    synchronized CompletableFuture<CompactResponse> compact() {
        if (!requested.isDone()) {
            return CompletableFuture.failedFuture(new ApiException(
                    ErrorCode.CONFLICT, "this node is already compacting: try again when it has finished"));
        }
        requested = CompletableFuture.supplyAsync(() -> run(RELEASE_TIMEOUT), thread);
        return requested;
    }

    private void check() {
        try {
            // A background compaction ignores free space and would fill the disk.
            parts.state().setAutomaticCompaction(!reserve.isLow());
            if (System.nanoTime() - nextRunNanos < 0 || gate.faultRejection().isPresent()) {
                return;
            }
            long startNanos = System.nanoTime();
            if (!reserve.isLow()) {
                parts.state().flushTombstones();
            } else if (hasChangedSinceCompaction() && mayRestoreReserve()) {
                run(Duration.ZERO);
            }
            long now = System.nanoTime();
            nextRunNanos = now + Math.max(PAUSE_MIN.toNanos(), now - startNanos);
        } catch (IOException | RuntimeException e) {
            nextRunNanos = System.nanoTime() + PAUSE_AFTER_FAILURE.toNanos();
            if (!thread.isShutdown()) {
                LOG.warn("automatic compaction failed, will retry error={}", e.getMessage());
            }
        }
    }

    private boolean hasChangedSinceCompaction() {
        return parts.state().header().revision() != compactedRevision
                || RevisionsRecord.read(parts.state())
                        .filter(history -> history.changes() > 0)
                        .isPresent();
    }

    /**
     * Returns whether compaction could restore the reserve, using an upper bound of the gain. If other programs have
     * filled the disk, the old snapshots are kept.
     */
    private boolean mayRestoreReserve() throws IOException {
        long snapshotBytes = parts.snapshots().candidates().stream()
                .flatMap(found -> found.snapshot().stream())
                .mapToLong(snapshot -> snapshot.manifest().sizeBytes())
                .sum();
        return reserve.isEnoughWith(
                snapshotBytes + parts.state().tableBytes() + parts.wal().wal().sizeBytes());
    }

    private CompactResponse run(Duration releaseTimeout) {
        DatabaseCompactionRun compaction =
                new DatabaseCompactionRun(parts, engine, reserve, backupRetention, releaseTimeout);
        running = Optional.of(compaction);
        try {
            CompactResponse result = compaction.run();
            // The compaction's own pruning advances the revision, which must not trigger another run.
            compactedRevision = compaction.startRevision();
            if (!compaction.isUrgent()) {
                watches.ifPresent(hub -> hub.onPurged(compaction.startRevision()));
            }
            LOG.info(
                    "data compacted free_bytes_before={} free_bytes_after={} duration_ms={}",
                    result.freeBytesBefore(),
                    result.freeBytesAfter(),
                    result.durationMs());
            return result;
        } catch (IOException | KeySpaceException | CompletionException e) {
            if (FsyncFailedException.isCauseOf(e) && !thread.isShutdown()) {
                onFatalError.accept(e);
            }
            throw ManualSnapshotCreator.creationError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(ErrorCode.NOT_READY, "this node is stopping");
        } finally {
            running = Optional.empty();
        }
    }

    /** Does not interrupt a compaction, because an interrupt would close the WAL's files. */
    @Override
    public void close() {
        thread.shutdown();
    }
}

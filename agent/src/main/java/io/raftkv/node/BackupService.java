package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.command.Lineage;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.RaftEngine;
import io.raftkv.snapshot.HeldSnapshot;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotHold;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.LogHold;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Prepares this node's backups. A backup starts at a new snapshot or at the end of a parent backup, and includes the
 * log up to the last applied, and therefore committed, entry. Files are pinned against deletion rather than copied.
 */
public final class BackupService {
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(10);

    private final NodeIdentity self;
    private final Path dataDirectory;
    private final Disk disk;
    private final RaftEngine engine;
    private final Wal wal;
    private final SnapshotStore snapshots;
    private final Supplier<StateHeader> state;
    private final Supplier<Lineage> lineage;
    private final Supplier<Optional<PublishedSnapshot>> newestSnapshot;
    private final ServingGate gate;
    private final LeaderTracker leaderTracker;
    private final DiskReserveGuard reserve;
    private final Duration requestTimeout;

    BackupService(
            NodeResources parts,
            RaftEngine engine,
            Supplier<StateHeader> state,
            Supplier<Lineage> lineage,
            Supplier<Optional<PublishedSnapshot>> newestSnapshot,
            ServingGate gate,
            LeaderTracker leaderTracker,
            DiskReserveGuard reserve) {
        this.self = parts.self();
        this.dataDirectory = parts.config().storage().dataDir();
        this.disk = parts.disk();
        this.engine = engine;
        this.wal = parts.wal().wal();
        this.snapshots = parts.snapshots();
        this.state = state;
        this.lineage = lineage;
        this.newestSnapshot = newestSnapshot;
        this.gate = gate;
        this.leaderTracker = leaderTracker;
        this.reserve = reserve;
        this.requestTimeout = parts.config().limits().requestTimeout();
    }

    /** See {@link NodeService#backup}. */
    OutgoingBackup prepare(ReadConsistency consistency, Optional<ParentBackup> parent) throws IOException {
        // The clock is read before the read barrier, so the backup has every write that was acknowledged by then.
        Long currentAtMillis = consistency == ReadConsistency.LINEARIZABLE ? System.currentTimeMillis() : null;
        requireReady(consistency);
        return parent.isPresent() ? prepareIncremental(parent.get(), currentAtMillis) : prepareFull(currentAtMillis);
    }

    /** See {@link NodeService#backupFromOldest}. */
    OutgoingBackup prepareFromOldest(ReadConsistency consistency) throws IOException {
        requireReady(consistency);
        LogHold logHold = wal.hold(1);
        SnapshotHold snapshotHold = null;
        try {
            StateHeader end = state.get();
            awaitLog(end);
            long first = wal.firstIndex();
            if (first == 1) {
                return pinnedBackup(
                        BackupStart.Continuation.fromLogStart(self.clusterId(), end.stampMillis()),
                        end,
                        null,
                        logHold,
                        null);
            }
            Optional<HeldSnapshot> oldest = snapshots.holdLowest(first - 1);
            if (oldest.isPresent()) {
                snapshotHold = oldest.get().hold();
                BackupStart start =
                        new BackupStart.Snapshot(oldest.get().snapshot().directory());
                return pinnedBackup(start, end, null, logHold, snapshotHold);
            }
        } catch (IOException | RuntimeException e) {
            release(logHold, snapshotHold);
            throw e;
        }
        logHold.close();
        return prepareFull(null);
    }

    /** Returns the point that this node's state has reached. */
    HistoryPoint currentPoint() {
        StateHeader header = state.get();
        return new HistoryPoint(
                self.clusterId().toString(),
                self.epoch(),
                header.applied(),
                header.stampMillis(),
                header.hash().toHex(),
                lineageAt(header));
    }

    private Lineage lineageAt(StateHeader header) {
        return lineage.get().upTo(header.applied().index());
    }

    /** Fails unless this node can supply a backup with the given consistency. */
    void requireReady(ReadConsistency consistency) {
        requireTrustedData();
        if (engine.status().role() == EngineRole.INACTIVE) {
            throw gate.rejection()
                    .orElseGet(() -> new ApiException(ErrorCode.NOT_READY, "this node's Raft engine is not running"));
        }
        if (consistency == ReadConsistency.LINEARIZABLE) {
            awaitReadBarrier();
        }
    }

    private OutgoingBackup prepareFull(Long currentAtMillis) throws IOException {
        // The backup starts from the newest snapshot or a later one, so the log after it must not be deleted in the
        // meantime.
        long snapshotIndexMin = newestSnapshot
                .get()
                .map(newest -> newest.manifest().index())
                .orElseGet(() -> engine.status().appliedIndex());
        LogHold logHold = wal.hold(snapshotIndexMin + 1);
        SnapshotHold snapshotHold = null;
        try {
            PublishedSnapshot snapshot = snapshot();
            snapshotHold = snapshots.hold(snapshot);
            StateHeader end = state.get();
            if (end.applied().index() > snapshot.manifest().index()) {
                awaitLog(end);
            }
            return pinnedBackup(
                    new BackupStart.Snapshot(snapshot.directory()), end, currentAtMillis, logHold, snapshotHold);
        } catch (IOException | RuntimeException e) {
            release(logHold, snapshotHold);
            throw e;
        }
    }

    private OutgoingBackup prepareIncremental(ParentBackup parent, Long currentAtMillis) throws IOException {
        if (!parent.clusterId().equals(self.clusterId()) || parent.epoch() != self.epoch()) {
            throw cannotContinue(
                    parent,
                    "it is from cluster " + parent.clusterId() + " epoch " + parent.epoch() + ", this is "
                            + self.clusterId() + " epoch " + self.epoch());
        }
        LogPosition last = parent.last();
        // Pin the log before examining it, so that nothing is deleted in between.
        LogHold logHold = wal.hold(last.index());
        try {
            StateHeader end = state.get();
            if (end.applied().index() < last.index()) {
                throw new ApiException(
                        ErrorCode.NOT_READY,
                        "this node has applied entries up to " + end.applied().index() + ", but " + parent.name()
                                + " already ends with " + last.index() + "; use another node, or try this one later");
            }
            awaitLog(end);
            requireParentEntry(parent);
            BackupStart start = new BackupStart.Continuation(
                    parent.name(), parent.clusterId(), parent.epoch(), last, end.stampMillis());
            return pinnedBackup(start, end, currentAtMillis, logHold, null);
        } catch (IOException | RuntimeException e) {
            release(logHold, null);
            throw e;
        }
    }

    /**
     * Waits until the applied entries are on the local disk, from which the backup reads. Entries that other members
     * committed may be applied here before that.
     */
    private void awaitLog(StateHeader end) {
        long last = end.applied().index();
        try {
            if (!wal.awaitDurable(last, requestTimeout)) {
                throw new ApiException(
                        ErrorCode.NOT_READY,
                        "this node has applied entry " + last + ", but its own log reaches only " + wal.lastIndex()
                                + " because its disk is slow; use another node, or try this one later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(ErrorCode.NOT_READY, "this node is stopping");
        }
    }

    /**
     * Checks that the log has an entry at the parent's last position. Only the parent's holder can compare the content,
     * with {@link io.raftkv.backup.VerifiedBackup#continues}.
     */
    private void requireParentEntry(ParentBackup parent) {
        LogPosition last = parent.last();
        if (wal.firstIndex() > last.index()) {
            throw cannotContinue(
                    parent,
                    "it ends with entry " + last.index() + ", but this node's log starts at " + wal.firstIndex()
                            + "; free disk space, wal.backup_max_size and wal.backup_max_age limit the log that is kept for backups");
        }
        long term = wal.termAt(last.index());
        if (term != last.term()) {
            throw cannotContinue(
                    parent,
                    "its last entry " + last.index() + " has term " + last.term() + ", but term " + term + " here");
        }
    }

    /** Returns the last timestamp in the log up to the index, or {@code null} if the log no longer has one. */
    private Long stampAt(long index) throws IOException {
        for (long at = index; at >= wal.firstIndex(); at--) {
            WalEntry entry = wal.read(at);
            if (entry != null && entry.type() == WalEntryType.DATA) {
                return entry.stampMillis();
            }
        }
        return null;
    }

    private static ApiException cannotContinue(ParentBackup parent, String reason) {
        return new ApiException(
                ErrorCode.NO_CONTINUATION,
                parent.name() + " cannot be continued: " + reason + ". Create a full backup instead");
    }

    /** @param end read atomically, so that the hash and key count match the index */
    private PinnedBackup pinnedBackup(
            BackupStart start, StateHeader end, Long currentAtMillis, LogHold logHold, SnapshotHold snapshotHold)
            throws IOException {
        BackupSource source = new BackupSource(
                start,
                dataDirectory,
                new ArchivedStateSummary(
                        end.applied().index(), end.keyCount(), end.hash().toHex()),
                self.nodeId() + " raftkv-agent/" + self.version(),
                lineageAt(end),
                start instanceof BackupStart.Continuation parent
                        ? stampAt(parent.last().index())
                        : null,
                currentAtMillis);
        return new PinnedBackup(PreparedBackup.of(disk, source, Instant.now()), logHold, snapshotHold);
    }

    /**
     * Fails if the node is faulty or still starting, since it may yet learn that it must not serve. A draining node
     * passes.
     */
    private void requireTrustedData() {
        if (gate.isClosed(NotServingReason.STARTING)) {
            throw gate.rejection().orElseThrow();
        }
        Optional<ApiException> refusal = gate.faultRejection();
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /** Cancels a backup that pins log segments while disk space is low, so that a slow client cannot fill the disk. */
    private void requireDiskSpace(LogHold logHold) {
        if (reserve.isLow() && logHold.retainedBytes() > 0) {
            throw new ApiException(
                    ErrorCode.NO_SPACE,
                    "the backup was canceled: the data disk is getting full, and the backup kept "
                            + logHold.retainedBytes()
                            + " bytes of log from being deleted. Download it faster, or from another node");
        }
    }

    /** Waits until every previously acknowledged write is applied on this node. */
    private void awaitReadBarrier() {
        await(new ReadBarrier(engine, requestTimeout).await(), requestTimeout, leaderTracker::readFailure);
    }

    private PublishedSnapshot snapshot() {
        await(engine.snapshotPreservingTransfers(), SNAPSHOT_TIMEOUT, ManualSnapshotCreator::creationError);
        return newestSnapshot
                .get()
                .orElseThrow(() -> new ApiException(ErrorCode.INTERNAL, "the new snapshot cannot be found"));
    }

    private static <T> T await(
            CompletableFuture<T> future, Duration timeout, Function<Throwable, ApiException> errorMapper) {
        try {
            return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw errorMapper.apply(e.getCause());
        } catch (TimeoutException e) {
            throw errorMapper.apply(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(ErrorCode.NOT_READY, "this node is stopping");
        }
    }

    private static void pause(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(ErrorCode.NOT_READY, "this node is stopping");
        }
    }

    private static void release(LogHold logHold, SnapshotHold snapshotHold) {
        logHold.close();
        if (snapshotHold != null) {
            snapshotHold.close();
        }
    }

    private final class PinnedBackup implements OutgoingBackup {
        private final PreparedBackup prepared;
        private final LogHold log;
        private final SnapshotHold files;

        PinnedBackup(PreparedBackup prepared, LogHold logHold, SnapshotHold snapshotHold) {
            this.prepared = prepared;
            this.log = logHold;
            this.files = snapshotHold;
        }

        @Override
        public String name() {
            return prepared.name();
        }

        @Override
        public LogPosition last() {
            return prepared.manifest().last();
        }

        @Override
        public long contentBytes() {
            return prepared.manifest().sizeBytes();
        }

        @Override
        public void writeTo(OutputStream target, boolean compress, LongSupplier requestNanos) throws IOException {
            BackupThrottle throttle = BackupThrottle.of(() -> requestNanos.getAsLong() + engine.diskNanos());
            // The checks also run just before the end marker, so that a fenced node never completes an archive.
            prepared.writeTo(target, compress, (done, total) -> {
                long pauseNanos = throttle.pauseNanos();
                if (reserve.hasHeadroom()) {
                    pause(pauseNanos);
                }
                requireTrustedData();
                requireDiskSpace(log);
            });
        }

        @Override
        public void close() {
            release(log, files);
        }
    }
}

package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.backup.ArchivedState;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.PreparedBackup;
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
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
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
 * Makes the backups of this node: a fresh snapshot, or the end of another backup, and the log after it up to the last
 * entry applied here, which is committed. Nothing is copied; the files are only kept from being deleted.
 */
public final class BackupService {
    private static final Duration SNAPSHOT_TIME = Duration.ofMinutes(10);

    private final NodeIdentity self;
    private final Path dataDirectory;
    private final Disk disk;
    private final RaftEngine engine;
    private final Wal wal;
    private final SnapshotStore snapshots;
    private final Supplier<StateHeader> state;
    private final Supplier<Optional<PublishedSnapshot>> newestSnapshot;
    private final ServingGate gate;
    private final LeaderTracker leadership;
    private final DiskReserve reserve;
    private final Duration requestTimeout;

    BackupService(
            NodeResources parts,
            RaftEngine engine,
            Supplier<StateHeader> state,
            Supplier<Optional<PublishedSnapshot>> newestSnapshot,
            ServingGate gate,
            LeaderTracker leadership,
            DiskReserve reserve) {
        this.self = parts.self();
        this.dataDirectory = parts.config().storage().dataDir();
        this.disk = parts.disk();
        this.engine = engine;
        this.wal = parts.wal().wal();
        this.snapshots = parts.snapshots();
        this.state = state;
        this.newestSnapshot = newestSnapshot;
        this.gate = gate;
        this.leadership = leadership;
        this.reserve = reserve;
        this.requestTimeout = parts.config().limits().requestTimeout();
    }

    /** See {@link NodeService#backup}. */
    OutgoingBackup prepare(ReadConsistency consistency, Optional<ParentBackup> continued) throws IOException {
        requireReady(consistency);
        return continued.isPresent() ? continuation(continued.get()) : alone();
    }

    /** See {@link NodeService#pastBackup}. */
    OutgoingBackup preparePast(ReadConsistency consistency) throws IOException {
        requireReady(consistency);
        LogHold log = wal.hold(1);
        SnapshotHold files = null;
        try {
            StateHeader end = state.get();
            awaitLog(end);
            long first = wal.firstIndex();
            if (first == 1) {
                return held(BackupStart.Continuation.ofNothing(self.clusterId(), end.stampMillis()), end, log, null);
            }
            Optional<HeldSnapshot> oldest = snapshots.holdLowest(first - 1);
            if (oldest.isPresent()) {
                files = oldest.get().hold();
                BackupStart start =
                        new BackupStart.Snapshot(oldest.get().snapshot().directory());
                return held(start, end, log, files);
            }
        } catch (IOException | RuntimeException e) {
            release(log, files);
            throw e;
        }
        log.close();
        return alone();
    }

    private void requireReady(ReadConsistency consistency) {
        requireSound();
        if (engine.status().role() == EngineRole.INACTIVE) {
            throw gate.refusal()
                    .orElseGet(() -> new ApiException(ErrorCode.NOT_READY, "this node's Raft engine is not running"));
        }
        if (consistency == ReadConsistency.LINEARIZABLE) {
            confirm();
        }
    }

    private OutgoingBackup alone() throws IOException {
        // The backup starts from the newest snapshot or a later one, so the log after it must not be deleted in the
        // meantime.
        long snapshotIndexMin = newestSnapshot
                .get()
                .map(newest -> newest.manifest().index())
                .orElseGet(() -> engine.status().appliedIndex());
        LogHold log = wal.hold(snapshotIndexMin + 1);
        SnapshotHold files = null;
        try {
            PublishedSnapshot snapshot = snapshot();
            files = snapshots.hold(snapshot);
            StateHeader end = state.get();
            if (end.applied().index() > snapshot.manifest().index()) {
                awaitLog(end);
            }
            return held(new BackupStart.Snapshot(snapshot.directory()), end, log, files);
        } catch (IOException | RuntimeException e) {
            release(log, files);
            throw e;
        }
    }

    private OutgoingBackup continuation(ParentBackup parent) throws IOException {
        if (!parent.clusterId().equals(self.clusterId()) || parent.epoch() != self.epoch()) {
            throw cannotContinue(
                    parent,
                    "it is from cluster " + parent.clusterId() + " epoch " + parent.epoch() + ", this is "
                            + self.clusterId() + " epoch " + self.epoch());
        }
        LogPosition last = parent.last();
        // Kept before it is examined, so that nothing is deleted in between.
        LogHold log = wal.hold(last.index());
        try {
            StateHeader end = state.get();
            if (end.applied().index() < last.index()) {
                throw new ApiException(
                        ErrorCode.NOT_READY,
                        "this node has applied entries up to " + end.applied().index() + ", but " + parent.name()
                                + " already ends with " + last.index() + "; use another node, or try this one later");
            }
            awaitLog(end);
            requireSameHistory(parent);
            BackupStart start = new BackupStart.Continuation(
                    parent.name(), parent.clusterId(), parent.epoch(), last, end.stampMillis());
            return held(start, end, log, null);
        } catch (IOException | RuntimeException e) {
            release(log, null);
            throw e;
        }
    }

    /**
     * Entries committed by the others may be applied here before this disk has them, but a backup reads from this disk.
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
     * The last entry itself must be in the log, because only its term shows whether it is the same entry as in the
     * other backup.
     */
    private void requireSameHistory(ParentBackup parent) {
        LogPosition last = parent.last();
        if (wal.firstIndex() > last.index()) {
            throw cannotContinue(
                    parent,
                    "it ends with entry " + last.index() + ", but this node's log starts at " + wal.firstIndex()
                            + "; a larger wal.compaction_margin keeps more of the log");
        }
        long term = wal.termAt(last.index());
        if (term != last.term()) {
            throw cannotContinue(
                    parent,
                    "its last entry " + last.index() + " has term " + last.term() + ", but term " + term + " here");
        }
    }

    private static ApiException cannotContinue(ParentBackup parent, String reason) {
        return new ApiException(
                ErrorCode.NO_CONTINUATION,
                parent.name() + " cannot be continued: " + reason + ". Create a full backup instead");
    }

    /** @param end read at once, so that hash and count are those of the index */
    private PinnedBackup held(BackupStart start, StateHeader end, LogHold log, SnapshotHold files) throws IOException {
        BackupSource source = new BackupSource(
                start,
                dataDirectory,
                new ArchivedState(
                        end.applied().index(), end.keyCount(), end.hash().toHex()),
                self.nodeId() + " raftkv-agent/" + self.version());
        return new PinnedBackup(PreparedBackup.of(disk, source, Instant.now()), log, files);
    }

    /** A starting node may still learn that it must not serve. A draining node knows everything already. */
    private void requireSound() {
        if (gate.isClosed(NotServingReason.STARTING)) {
            throw gate.refusal().orElseThrow();
        }
        Optional<ApiException> refusal = gate.faultRefusal();
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /** A client that is slow for hours must not fill the disk of the node. */
    private void requireRoom(LogHold log) {
        if (reserve.isLow() && log.keptBytes() > 0) {
            throw new ApiException(
                    ErrorCode.NO_SPACE,
                    "the backup was canceled: the data disk is getting full, and the backup kept " + log.keptBytes()
                            + " bytes of log from being deleted. Download it faster, or from another node");
        }
    }

    /** When this returns, everything that was acknowledged before is applied here. */
    private void confirm() {
        await(new ReadBarrier(engine, requestTimeout).pass(), requestTimeout, leadership::readFailure);
    }

    private PublishedSnapshot snapshot() {
        await(engine.snapshotBesideTransfers(), SNAPSHOT_TIME, ManualSnapshots::notMade);
        return newestSnapshot
                .get()
                .orElseThrow(() -> new ApiException(ErrorCode.INTERNAL, "the new snapshot cannot be found"));
    }

    private static <T> T await(
            CompletableFuture<T> future, Duration limit, Function<Throwable, ApiException> explanation) {
        try {
            return future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw explanation.apply(e.getCause());
        } catch (TimeoutException e) {
            throw explanation.apply(e);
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

    private static void release(LogHold log, SnapshotHold files) {
        log.close();
        if (files != null) {
            files.close();
        }
    }

    private final class PinnedBackup implements OutgoingBackup {
        private final PreparedBackup prepared;
        private final LogHold log;
        private final SnapshotHold files;

        PinnedBackup(PreparedBackup prepared, LogHold log, SnapshotHold files) {
            this.prepared = prepared;
            this.log = log;
            this.files = files;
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
        public void writeTo(OutputStream target) throws IOException {
            // Checked again just before the end mark, so that a fenced node never completes an archive.
            BackupThrottle pace = BackupThrottle.of(() -> state.get().applied().index());
            prepared.writeTo(target, (done, total) -> {
                long pauseNanos = pace.pauseNanos();
                if (reserve.hasPlenty()) {
                    pause(pauseNanos);
                }
                requireSound();
                requireRoom(log);
            });
        }

        @Override
        public void close() {
            release(log, files);
        }
    }

    /**
     * How long a backup pauses while clients write, so that they hardly notice it. It then uses a small share of the
     * processors, and all of them when nobody writes. A backup that mostly waits for its reader never pauses.
     */
    static final class BackupThrottle {
        /** Share of all processors together. */
        private static final double SHARE = 0.05;
        /** Shorter intervals would miss that somebody writes. */
        private static final long LOOK_NANOS = 10_000_000;

        private final double processors;
        private final LongSupplier appliedIndex;
        private final LongSupplier workedNanos;
        private final LongSupplier clock;
        private long indexSeen;
        private long workedBefore;
        private long begun;

        /** For work of the thread that makes it. */
        static BackupThrottle of(LongSupplier appliedIndex) {
            return new BackupThrottle(
                    Runtime.getRuntime().availableProcessors(),
                    appliedIndex,
                    ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime,
                    System::nanoTime);
        }

        /** @param workedNanos processor time that the backup has taken so far */
        BackupThrottle(int processors, LongSupplier appliedIndex, LongSupplier workedNanos, LongSupplier clock) {
            this.processors = processors;
            this.appliedIndex = appliedIndex;
            this.workedNanos = workedNanos;
            this.clock = clock;
            begin();
        }

        private void begin() {
            indexSeen = appliedIndex.getAsLong();
            workedBefore = workedNanos.getAsLong();
            begun = clock.getAsLong();
        }

        /** Called between two pieces. The caller sleeps for the returned time before the next one. */
        long pauseNanos() {
            long worked = workedNanos.getAsLong() - workedBefore;
            if (worked < LOOK_NANOS) {
                return 0;
            }
            boolean written = appliedIndex.getAsLong() != indexSeen;
            long due = (long) (worked / (SHARE * processors)) - (clock.getAsLong() - begun);
            long pause = written ? Math.max(0, due) : 0;
            begin();
            begun += pause;
            return pause;
        }
    }
}

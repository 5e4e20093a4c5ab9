package io.raftkv.node;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.config.WalConfig;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.util.DaemonThreads;
import io.raftkv.wal.LogHold;
import io.raftkv.wal.Wal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains the WAL that the next incremental backups need, according to the replicated {@link BackupPosition}s.
 *
 * <p>A position's WAL is released as soon as it exceeds the size or age limit, or disk space becomes scarce, so a dead
 * backup job cannot fill the disk. Part of that WAL would be useless, because a backup chain cannot skip entries.
 */
final class BackupLogRetention implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupLogRetention.class);

    /** Half the threshold of the alert on the number of segments, each of which is an open file. */
    private static final int SEGMENTS_MAX = 50;

    private static final long NOTHING = Long.MAX_VALUE;

    private final NodeIdentity self;
    private final WalConfig config;
    private final Wal wal;
    private final ClusterRecordCache records;
    private final BackupLagMeter lag;
    private final DiskReserveGuard reserve;
    private final BooleanSupplier replaying;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("raftkv-wal-retention"));
    private LogHold hold;
    private volatile long heldIndex = NOTHING;
    private volatile long purgedIndex;
    private volatile List<BackupPositionStatus> recentStatus = List.of();

    /** Call before the engine starts, because the engine compacts the log when it loads a snapshot. */
    BackupLogRetention(
            NodeIdentity self,
            WalConfig config,
            Wal wal,
            ClusterRecordCache records,
            BackupLagMeter lag,
            DiskReserveGuard reserve,
            LongSupplier appliedIndex) {
        this.self = self;
        this.config = config;
        this.wal = wal;
        this.records = records;
        this.lag = lag;
        this.reserve = reserve;
        long lastIndexAtStart = wal.lastIndex();
        this.replaying = () -> appliedIndex.getAsLong() < lastIndexAtStart;
        if (!positions().isEmpty()) {
            // The snapshot's positions are outdated, so keep everything until the log has been replayed.
            holdFrom(wal.firstIndex());
        }
    }

    void start() {
        thread.scheduleWithFixedDelay(this::update, 1, 1, TimeUnit.SECONDS);
    }

    /** Moves the hold to the earliest position that is within the limits. */
    synchronized void update() {
        if (replaying.getAsBoolean() && reserve.hasHeadroom()) {
            return;
        }
        try {
            holdFrom(positions().stream()
                    .flatMapToLong(this::retainedIndexes)
                    .min()
                    .orElse(NOTHING));
            List<BackupPositionStatus> status = status();
            status.forEach(this::logIfReleased);
            recentStatus = status;
        } catch (RuntimeException e) {
            holdFrom(NOTHING);
            LOG.warn("cannot retain the wal for backups, will retry error={}", e.toString());
        }
    }

    /**
     * Stops retaining entries up to an index for merges, because a compaction must delete them. The backups that would
     * have been merged stay restorable.
     */
    void releaseMergeBasesUpTo(long index) {
        purgedIndex = index;
        update();
    }

    /** Returns the positions for which an entry up to this index is retained. */
    List<BackupPositionStatus> retainingUpTo(long index) {
        return positions().stream()
                .filter(position -> retainedIndexes(position).anyMatch(retained -> retained <= index))
                .map(this::statusOf)
                .toList();
    }

    /** A {@code keepIndex} behind the position is a merge's base. Otherwise, it is the start of a running full backup. */
    private LongStream retainedIndexes(BackupPosition position) {
        return LongStream.of(position.index(), position.keepIndex())
                .filter(index -> index >= position.index() || index > purgedIndex)
                .filter(index -> isOfThisEpoch(position) && isWithinLimits(index));
    }

    List<BackupPositionStatus> recentStatus() {
        return recentStatus;
    }

    List<BackupPositionStatus> status() {
        return positions().stream().map(this::statusOf).toList();
    }

    /** Describes the WAL that a new snapshot does not free because of backups. */
    Optional<String> describe() {
        long bytes = wal.bytesAfter(heldIndex - 1);
        return bytes == 0
                ? Optional.empty()
                : Optional.of("up to " + Math.max(1, bytes >> 20)
                        + " MiB of log are retained for incremental backups; see raftkvctl backup release");
    }

    private BackupPositionStatus statusOf(BackupPosition position) {
        Optional<Duration> measured = isOfThisEpoch(position) ? lag.after(position.index()) : Optional.empty();
        long lagMillis = measured.orElseGet(() -> lag.since(position.stampMs())).toMillis();
        return new BackupPositionStatus(
                position,
                lagMillis,
                isOfThisEpoch(position) && isWithinLimits(position.index()),
                position.isBehindAt(lagMillis));
    }

    /** Omits the positions that a clone has inherited from its source cluster. */
    private List<BackupPosition> positions() {
        return records.list(BackupPosition.RECORD_PREFIX).values().stream()
                .flatMap(record -> record.as(BackupPosition.class).stream())
                .map(ClusterRecord::value)
                .filter(position -> position.clusterId().equals(self.clusterId()))
                .toList();
    }

    private boolean isOfThisEpoch(BackupPosition position) {
        return position.epoch() == self.epoch();
    }

    /** The comparison with the free space also protects a node that has no disk reserve. */
    private boolean isWithinLimits(long index) {
        long bytes = wal.bytesAfter(index - 1);
        return reserve.hasHeadroom()
                && bytes <= config.backupMaxBytes()
                && bytes <= SEGMENTS_MAX * config.segmentSizeBytes()
                && bytes <= reserve.freeBytes()
                && lag.after(index)
                        .filter(age -> age.compareTo(config.backupMaxAge()) <= 0)
                        .isPresent();
    }

    private void holdFrom(long index) {
        if (index == heldIndex) {
            return;
        }
        LogHold previous = hold;
        hold = index == NOTHING ? null : wal.hold(index);
        heldIndex = index;
        if (previous != null) {
            previous.close();
        }
    }

    private void logIfReleased(BackupPositionStatus now) {
        if (!now.retained()
                && recentStatus.stream()
                        .anyMatch(
                                before -> before.retained() && before.position().equals(now.position()))) {
            LOG.warn(
                    "wal is no longer retained for backups repository={} index={} lag_ms={} free_bytes={}",
                    now.position().name(),
                    now.position().index(),
                    now.lagMs(),
                    reserve.freeBytes());
        }
    }

    /** Keeps the hold, and does not interrupt an update, because an interrupt would close the WAL's files. */
    @Override
    public void close() {
        thread.shutdown();
    }
}

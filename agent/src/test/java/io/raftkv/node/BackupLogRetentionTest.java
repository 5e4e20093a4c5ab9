package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.config.WalConfig;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.cluster.ClusterRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.raft.PeerAddress;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how long a node retains WAL for the next incremental backup. A backup position has the last archived index, and
 * a {@code keepIndex} from which a merge of backups or a running full backup will continue.
 *
 * <p>Each test starts with ten entries, one per segment, and a position at index 5. Compaction of the whole log has
 * already been requested, so the WAL's first index shows what is retained. The limits are 20 segments and one hour.
 */
final class BackupLogRetentionTest {
    private static final UUID CLUSTER = new UUID(0, 1);
    private static final int SEGMENT_BYTES = 4096;
    private static final long EPOCH = 1;
    private static final long POSITION = 5;
    private static final Duration MAX_AGE = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private final ClusterRecordCache records = new ClusterRecordCache();
    private long now = 1_000_000;
    private long applied;
    private Wal wal;
    private DiskReserveGuard reserve;
    private BackupLagMeter lag;
    private BackupLogRetention retention;

    @BeforeEach
    void retainLogFromPosition() throws IOException {
        wal = WalRecovery.open(new LocalDisk(), directory, new WalOptions(SEGMENT_BYTES, CLUSTER, 1), WalListener.NONE)
                .wal();
        // This reserve has headroom until the first measurement.
        reserve = new DiskReserveGuard("node1", new LocalDisk(), directory, Long.MAX_VALUE / 4);
        lag = new BackupLagMeter(wal, () -> applied, () -> now);
        retention = newRetention();
        writeSegments(10);
        recordPosition(EPOCH, POSITION, POSITION);
        wal.truncatePrefix(wal.lastIndex());
        assertThat(wal.firstIndex()).isEqualTo(POSITION);
    }

    @AfterEach
    void close() throws IOException {
        wal.close();
    }

    @Test
    void shouldFreeTheLogAsThePositionAdvancesButKeepTheStartOfAMerge() {
        recordPosition(EPOCH, 9, 7);

        assertThat(wal.firstIndex()).isEqualTo(7);
        assertThat(retention.describe().orElseThrow()).contains("retained for incremental backups");
    }

    @Test
    void shouldReleaseTheLogAboveTheSizeLimit() throws IOException {
        writeSegments(30);
        assertReleased();
    }

    @Test
    void shouldReleaseTheLogAboveTheAgeLimit() {
        now += MAX_AGE.toMillis() + 1;
        assertReleased();
        assertThat(retention.recentStatus()).singleElement().matches(BackupPositionStatus::behind);
    }

    @Test
    void shouldReleaseTheLogWhenDiskSpaceIsLow() {
        reserve.measure();
        assertReleased();
    }

    @Test
    void shouldReleaseTheMergeBaseButNotThePositionForACompaction() {
        recordPosition(EPOCH, 9, 7);
        retention.releaseMergeBasesUpTo(9);

        assertThat(wal.firstIndex()).isEqualTo(9);
        assertThat(retention.retainingUpTo(9)).hasSize(1);
        assertThat(retention.retainingUpTo(8)).isEmpty();
    }

    @Test
    void shouldKeepTheLogOfARunningFullBackupThroughACompaction() {
        // Index 0 means that the first backup is still being created.
        recordPosition(EPOCH, 0, 7);
        retention.releaseMergeBasesUpTo(9);

        assertThat(wal.firstIndex()).isEqualTo(7);
    }

    @Test
    void shouldIgnoreAPositionOfAnotherEpoch() {
        recordPosition(EPOCH + 1, POSITION, POSITION);
        assertReleased();
    }

    @Test
    void shouldKeepTheWholeLogAfterARestartUntilItHasReplayedTheLatestPosition() {
        BackupLogRetention beforeRestart = retention;
        applied = 7;
        retention = newRetention();

        recordPosition(EPOCH, 2, 2);
        beforeRestart.update();
        assertThat(wal.firstIndex()).isEqualTo(POSITION);

        applied = wal.lastIndex();
        recordPosition(EPOCH, 6, 6);
        assertThat(wal.firstIndex()).isEqualTo(6);
    }

    @Test
    void shouldMeasureTheLagFromTheFirstChangeAndIgnoreBookkeeping() throws IOException {
        long archived = applied;
        // Match indexes ("reach") and backup positions are bookkeeping, but a token or a data key is a change.
        append(put(KeyNamespace.SYSTEM, "reach", 1));
        append(put(KeyNamespace.SYSTEM, "record/backup/main", 1));
        now += 60_000;
        assertThat(lag.after(archived)).contains(Duration.ZERO);

        append(put(KeyNamespace.SYSTEM, "token/app", 1));
        now += 2_000;
        append(put(KeyNamespace.DATA, "reach", 1));
        now += 1_000;

        assertThat(lag.after(archived)).contains(Duration.ofSeconds(3));
        assertThat(lag.after(applied - 1)).contains(Duration.ofSeconds(1));
        assertThat(lag.after(POSITION - 1)).isEmpty();
    }

    private void assertReleased() {
        retention.update();
        assertThat(wal.firstIndex()).isEqualTo(10);
        assertThat(retention.recentStatus()).singleElement().matches(status -> !status.retained());
        assertThat(retention.describe()).isEmpty();
    }

    private BackupLogRetention newRetention() {
        NodeIdentity self = new NodeIdentity(
                "node1", PeerAddress.parse("node1:7000"), "http://node1:8080", CLUSTER, 1, "instance", 1, "test");
        WalConfig config =
                new WalConfig(true, 1, Duration.ZERO, 1, SEGMENT_BYTES, true, 0, 20L * SEGMENT_BYTES, MAX_AGE);
        return new BackupLogRetention(self, config, wal, records, lag, reserve, () -> applied);
    }

    private void recordPosition(long epoch, long index, long keepIndex) {
        BackupPosition position =
                new BackupPosition(new UUID(0, 3), "main", CLUSTER, epoch, index, now, keepIndex, 10_000);
        records.onApplied(
                ClusterRecordCache.key("backup/main"),
                new StoredValue(1, SystemRecordCache.encode(new ClusterRecord<>(position, now, "test"))));
        retention.update();
    }

    /** Each entry fills one segment. */
    private void writeSegments(int count) throws IOException {
        for (int entry = 0; entry < count; entry++) {
            append(put(KeyNamespace.DATA, "key", 3000));
        }
    }

    private static Command put(KeyNamespace space, String key, int bytes) {
        return new Command.Write(
                space, List.of(), List.of(new Mutation.Put(Bytes.utf8(key), Bytes.wrap(new byte[bytes]))));
    }

    private void append(Command command) throws IOException {
        byte[] payload = CommandCodec.encode(new CommandGroup(now, List.of(command)));
        applied = wal.append(List.of(new WalEntry(1, applied + 1, WalEntryType.DATA, now, payload)));
    }
}

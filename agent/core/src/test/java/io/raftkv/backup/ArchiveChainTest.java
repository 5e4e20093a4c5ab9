package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import io.raftkv.wal.WalVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a full backup and its incremental backups are restored only if they form one continuous log. The first
 * archive has a snapshot at index 20 and the entries up to 40, and the second has the entries 41 to 60. All entries
 * have term 3, and an entry's timestamp is 1000 plus its index.
 */
class ArchiveChainTest {
    private static final UUID OTHER = UUID.fromString("00000000-0000-4000-8000-000000000002");

    @TempDir
    Path directory;

    private BackupFixture node;
    private VerifiedBackup first;
    private VerifiedBackup second;
    private Path restored;

    @BeforeEach
    void backUp() throws IOException {
        node = new BackupFixture(directory.resolve("data"));
        node.writeLog(1, 60);
        node.writeSnapshot(20);
        BackupManifest parent =
                node.write(20, 40, directory.resolve("1.tar.gz")).manifest();
        node.writeContinuation(parent, 60, directory.resolve("2.tar.gz"));
        first = BackupFixture.verify(directory.resolve("1.tar.gz"));
        second = BackupFixture.verify(directory.resolve("2.tar.gz"));
        restored = directory.resolve("restored");
    }

    @Test
    void shouldExtractSameFilesAsEquivalentFullBackup() throws IOException {
        BackupFixture.extract(RestorePoint.endOf(List.of(first, second)), restored, Optional.empty());
        node.write(20, 60, directory.resolve("whole.tar.gz"));
        Path whole = directory.resolve("whole");
        BackupFixture.extract(BackupFixture.verify(directory.resolve("whole.tar.gz")), whole);
        assertThat(BackupFixture.tree(restored)).isEqualTo(BackupFixture.tree(whole));
    }

    @Test
    void shouldRewriteClusterIdOnRequest() throws IOException {
        BackupFixture.extract(RestorePoint.endOf(first), restored, Optional.of(OTHER));
        WalReport log = new WalScanner(new LocalDisk(), restored).run();
        assertThat(log.verdict()).isEqualTo(new WalVerdict.Whole());
        assertThat(log.lastIndex()).isEqualTo(40);
        assertThat(log.segments()).extracting(SegmentInfo::clusterId).containsOnly(OTHER);
        SnapshotManifest snapshot =
                SnapshotManifestCodec.read(new LocalDisk(), restored.resolve("snapshots/snapshot-20"));
        assertThat(snapshot.clusterId()).isEqualTo(OTHER);
        assertThat(snapshot.members()).isEmpty();
    }

    @Test
    void shouldAcceptEmptyIncrementalBackup() throws IOException {
        node.writeContinuation(second.manifest().orElseThrow(), 60, directory.resolve("3.tar.gz"));
        VerifiedBackup third = BackupFixture.verify(directory.resolve("3.tar.gz"));
        assertThat(third.logEntries()).isZero();
        RestorePoint end = RestorePoint.endOf(List.of(first, second, third));
        assertThat(end.last().index()).isEqualTo(60);
        assertThat(end.stampMillis()).isEqualTo(1060);
    }

    @Test
    void shouldRejectArchiveFromDifferentHistory() {
        LogPosition end = first.last();
        requireRefused(variant(OTHER, 1, end), "cluster");
        requireRefused(variant(second.clusterId(), 2, end), "epoch 2");
        requireRefused(variant(second.clusterId(), 1, new LogPosition(end.term() + 1, end.index())), "term 4");
        requireRefused(variant(second.clusterId(), 1, new LogPosition(end.term(), end.index() - 1)), "entry 39");
        requireRefused(variant(second.clusterId(), 1, new LogPosition(end.term(), end.index() + 1)), "entry 41");
        requireRefused(first, "it is a full backup");
        assertThatThrownBy(() -> RestorePoint.endOf(second)).hasMessageContaining("continues b-20250109T123045Z");
    }

    @Test
    void shouldRejectIncrementalBackupThatDoesNotContinueItsParent() {
        requireNotContinued(1, new LogPosition(BackupFixture.TERM + 1, 40), 60, "term 3 instead of 4");
        requireNotContinued(1, new LogPosition(BackupFixture.TERM + 1, 60), 60, "term 3 instead of 4");
        requireNotContinued(1, new LogPosition(BackupFixture.TERM, 61), 61, "does not contain entry 61");
        requireNotContinued(1, new LogPosition(BackupFixture.TERM, 50), 49, "it ends with entry 49");
        requireNotContinued(2, new LogPosition(BackupFixture.TERM, 40), 60, "from epoch 1");
    }

    /** Asserts that the node cannot create an incremental backup for a parent with this epoch and last entry. */
    private void requireNotContinued(long epoch, LogPosition last, long upToIndex, String reason) {
        BackupStart start = new BackupStart.Continuation("b-1", BackupFixture.CLUSTER, epoch, last, 0);
        BackupSource source = new BackupSource(
                start, node.dataDirectory(), BackupFixture.stateAt(upToIndex), "node1 test", null, null, null);
        assertThatThrownBy(() -> PreparedBackup.of(new LocalDisk(), source, BackupFixture.CREATED))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }

    private void requireRefused(VerifiedBackup next, String reason) {
        assertThatThrownBy(() -> RestorePoint.endOf(List.of(first, next)))
                .isInstanceOf(BackupInvalidException.class)
                .hasMessageContaining(reason);
    }

    /** Returns the second backup with another cluster ID, epoch or preceding log position. */
    private VerifiedBackup variant(UUID clusterId, long epoch, LogPosition follows) {
        return new VerifiedBackup(
                second.archive(),
                second.manifest(),
                second.snapshot(),
                clusterId,
                epoch,
                follows,
                second.last(),
                second.lastStampMillis(),
                second.times(),
                second.state(),
                second.files(),
                second.warnings());
    }

    @Test
    void shouldLeaveNothingWhenAnArchiveChangedAfterItWasVerified() throws IOException {
        // The rewritten archive has valid tar and gzip checksums, so only the SHA-256 digest reveals the change.
        List<TarBytes.Entry> entries = TarBytes.read(first.archive());
        TarBytes.Entry table = entries.get(entries.size() - 2);
        assertThat(table.name()).endsWith(".sst");
        table.content()[0] ^= 1;
        TarBytes.write(first.archive(), entries);
        assertThatThrownBy(() ->
                        BackupFixture.extract(RestorePoint.endOf(List.of(first, second)), restored, Optional.empty()))
                .isInstanceOf(BackupInvalidException.class);
        assertThat(new LocalDisk().list(restored)).isEmpty();
    }
}

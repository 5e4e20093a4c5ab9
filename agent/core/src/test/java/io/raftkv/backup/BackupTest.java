package io.raftkv.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.FileHasher;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalGapException;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import io.raftkv.wal.WalVerdict;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests writing, verifying and extracting backups, and their compatibility with {@code tar} in both directions. The
 * node has the log entries 1 to 60 and a snapshot at index 20. {@code node.write(20, 50, archive)} backs up that
 * snapshot and the entries up to 50. An entry's timestamp is 1000 plus its index.
 */
class BackupTest {
    @TempDir
    Path directory;

    private BackupFixture node;
    private Path archive;

    @BeforeEach
    void createDataDirectory() throws IOException {
        node = new BackupFixture(directory.resolve("data"));
        node.writeLog(1, 60);
        node.writeSnapshot(20);
        archive = directory.resolve("raftkv-20250109-123045.tar.gz");
    }

    @Test
    void shouldRestoreSnapshotAndLogUpToTheGivenEntry() throws IOException {
        BackupFixture.Written created = node.write(20, 50, archive);
        assertThat(created.file().sha256()).isEqualTo(FileHasher.sha256(new LocalDisk(), archive));
        assertThat(created.file().sizeBytes()).isEqualTo(Files.size(archive));

        VerifiedBackup verified = BackupFixture.verify(archive);
        assertThat(verified.manifest()).contains(created.manifest());
        assertThat(verified.last()).isEqualTo(new LogPosition(BackupFixture.TERM, 50));
        assertThat(verified.logEntries()).isEqualTo(30);
        assertThat(verified.lastStampMillis()).isEqualTo(1050);
        assertThat(verified.state()).contains(BackupFixture.stateAt(50));

        Path restored = directory.resolve("restored");
        BackupFixture.extract(verified, restored);
        assertThat(BackupFixture.tree(restored.resolve("snapshots")))
                .isEqualTo(BackupFixture.tree(node.dataDirectory().resolve("snapshots")));
        SnapshotVerificationLevel.FULL.verify(new LocalDisk(), restored.resolve("snapshots/snapshot-20"));
        assertEntries(restored, 21, 50);
    }

    /** A restore plan reads only the manifest, so that it does not have to wait for the whole archive. */
    @Test
    void shouldReadManifestFromStartOfTruncatedArchive() throws IOException {
        BackupFixture.Written created = node.write(20, 50, archive);
        try (FileChannel file = FileChannel.open(archive, StandardOpenOption.WRITE)) {
            file.truncate(Files.size(archive) / 2);
        }
        assertThat(new BackupVerifier(new LocalDisk()).manifestOf(archive)).contains(created.manifest());

        Path restored = directory.resolve("restored");
        assertThatThrownBy(() -> BackupFixture.restore(archive, restored))
                .isInstanceOf(BackupInvalidException.class)
                .hasMessageContaining("incomplete");
        assertThat(restored).isEmptyDirectory();
    }

    /** Asserts that the restored log opens as a regular WAL and contains the given range of entries. */
    private static void assertEntries(Path restored, long first, long last) throws IOException {
        WalOptions options = new WalOptions(4096, BackupFixture.CLUSTER, 1);
        try (Wal wal = WalRecovery.open(new LocalDisk(), restored, options, WalListener.NONE)
                .wal()) {
            assertThat(List.of(wal.firstIndex(), wal.lastIndex())).containsExactly(first, last);
            assertThat(wal.read(last).stampMillis()).isEqualTo(1000 + last);
        }
    }

    @Test
    void shouldContainOnlySnapshotWhenNoEntriesFollow() throws IOException {
        node.write(20, 20, archive);
        VerifiedBackup verified = BackupFixture.verify(archive);
        assertThat(verified.last()).isEqualTo(verified.follows());
        Path restored = directory.resolve("restored");
        BackupFixture.extract(verified, restored);
        assertThat(new LocalDisk().list(restored)).containsExactly(restored.resolve("snapshots"));
    }

    @Test
    void shouldBeOpenedByPlainTar() throws Exception {
        node.write(20, 50, archive);
        Path unpacked = Files.createDirectory(directory.resolve("unpacked"));
        run("tar", "-xzf", archive.toString(), "-C", unpacked.toString());
        Path topDirectory = unpacked.resolve("raftkv-20250109-123045");
        assertThat(BackupFixture.tree(topDirectory.resolve("snapshots")))
                .isEqualTo(BackupFixture.tree(node.dataDirectory().resolve("snapshots")));
        WalReport log = new WalScanner(new LocalDisk(), topDirectory).run();
        assertThat(log.verdict()).isEqualTo(new WalVerdict.Whole());
        assertThat(log.lastIndex()).isEqualTo(50);
    }

    @Test
    void shouldBeReadableByItsOwnerOnlyAndLeaveNothingElse() throws IOException {
        node.write(20, 50, archive);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)))
                .isEqualTo("rw-------");
        assertThat(new LocalDisk().list(directory)).containsExactly(node.dataDirectory(), archive);
    }

    @Test
    void shouldAcceptTrailingZerosButRejectOtherTrailingData() throws IOException {
        node.write(20, 50, archive);
        Files.write(archive, new byte[1000], StandardOpenOption.APPEND);
        assertThat(BackupFixture.verify(archive).last().index()).isEqualTo(50);

        Files.writeString(archive, "appended", StandardOpenOption.APPEND);

        assertThatThrownBy(() -> BackupFixture.verify(archive)).hasMessageContaining("extra data after the end");
    }

    @Test
    void shouldNeverReplaceAnArchive() throws IOException {
        Files.writeString(archive, "the only good copy");
        assertThatThrownBy(() -> node.write(20, 50, archive)).isInstanceOf(FileAlreadyExistsException.class);
        assertThat(archive).hasContent("the only good copy");
    }

    /** Simulates a backup command that is started again while its first run is still writing. */
    @Test
    void shouldPublishOwnFileWhenAnotherRunWritesTheSameArchive() throws Exception {
        PreparedBackup backup = PreparedBackup.of(new LocalDisk(), node.source(20, 50), BackupFixture.CREATED);
        CountDownLatch earlierStarted = new CountDownLatch(1);
        CountDownLatch laterStarted = new CountDownLatch(1);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            Future<WrittenArchive> earlier = thread.submit(() -> writeWithHook(backup, () -> {
                earlierStarted.countDown();
                laterStarted.await();
            }));
            earlierStarted.await();
            WrittenArchive later = writeWithHook(backup, () -> {
                laterStarted.countDown();
                assertThatThrownBy(earlier::get).hasMessageContaining("another run");
                assertThat(archive).doesNotExist();
            });
            assertThat(later.sha256()).isEqualTo(FileHasher.sha256(new LocalDisk(), archive));
        } finally {
            thread.shutdownNow();
        }
        assertThat(BackupFixture.verify(archive).last().index()).isEqualTo(50);
        assertThat(new LocalDisk().list(directory)).containsExactly(node.dataDirectory(), archive);
    }

    /**
     * Writes the archive, and runs {@code beforeContent} after the file is created but before any content is written.
     */
    private WrittenArchive writeWithHook(PreparedBackup backup, ThrowingRunnable beforeContent) throws IOException {
        BackupContent content = new BackupContent() {
            @Override
            public long sizeBytes() {
                return backup.sizeBytes();
            }

            @Override
            public void writeTo(OutputStream target, BackupProgressListener progress) throws IOException {
                try {
                    beforeContent.run();
                } catch (Exception e) {
                    throw new IOException(e);
                }
                backup.writeTo(target, progress);
            }
        };
        return new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(content, archive, BackupProgressListener.NONE);
    }

    private interface ThrowingRunnable {
        void run() throws Exception;
    }

    @Test
    void shouldRejectCorruptSnapshotAndCleanUp() throws IOException {
        Path table = node.dataDirectory().resolve("snapshots/snapshot-20/000012.sst");
        byte[] content = Files.readAllBytes(table);
        content[content.length / 2] ^= 1;
        Files.write(table, content);
        assertThatThrownBy(() -> node.write(20, 50, archive))
                .isInstanceOf(BackupInvalidException.class)
                .hasMessageContaining("000012.sst");
        assertThat(new LocalDisk().list(directory)).containsExactly(node.dataDirectory());
    }

    @Test
    void shouldRejectLogGapBetweenSnapshotAndTargetEntry() throws IOException {
        assertThatThrownBy(() -> node.write(20, 61, archive))
                .isInstanceOf(WalGapException.class)
                .hasMessageContaining("ends with entry 60");
        node.writeSnapshot(5);
        List<Path> segments = new LocalDisk()
                .list(node.dataDirectory()).stream()
                        .filter(file -> file.toString().endsWith(".wal"))
                        .toList();
        Files.delete(segments.get(0));
        assertThatThrownBy(() -> node.write(5, 50, archive))
                .isInstanceOf(WalGapException.class)
                .hasMessageContaining("entry 6 is needed");
        assertThat(archive).doesNotExist();
    }

    @Test
    void shouldExtractOnlyIntoAnEmptyDirectory() throws IOException {
        node.write(20, 50, archive);
        VerifiedBackup verified = BackupFixture.verify(archive);
        Path target = Files.createDirectory(directory.resolve("target"));
        Files.writeString(target.resolve("precious"), "keep me");
        assertThatThrownBy(() -> BackupFixture.extract(verified, target))
                .isInstanceOf(DirectoryNotEmptyException.class);
        assertThat(BackupFixture.tree(target)).containsOnlyKeys("precious");
    }

    @Test
    void shouldDeleteExtractedFilesWhenArchiveChangedAfterVerification() throws IOException {
        node.write(20, 50, archive);
        VerifiedBackup verified = BackupFixture.verify(archive);
        byte[] content = Files.readAllBytes(archive);
        content[content.length / 2] ^= 1;
        Files.write(archive, content);
        Path target = directory.resolve("target");
        assertThatThrownBy(() -> BackupFixture.extract(verified, target)).isInstanceOf(BackupInvalidException.class);
        assertThat(new LocalDisk().list(target)).isEmpty();
    }

    @Test
    void shouldAcceptTarCreatedByRunbookProcedure() throws Exception {
        Path copied = Files.createDirectories(directory.resolve("backup/raftkv-20250109"));
        run("cp", "-r", node.dataDirectory().resolve("snapshots").toString(), copied.toString());
        run("sh", "-c", "cp " + node.dataDirectory() + "/*.wal " + copied);
        run("tar", "-czf", archive.toString(), "-C", copied.getParent().toString(), "raftkv-20250109");
        VerifiedBackup verified = BackupFixture.verify(archive);
        assertThat(verified.manifest()).isEmpty();
        assertThat(verified.last()).isEqualTo(new LogPosition(BackupFixture.TERM, 60));
        assertThat(verified.warnings()).isEmpty();
        Path restored = directory.resolve("restored");
        BackupFixture.extract(verified, restored);
        assertEntries(restored, 1, 60);
    }

    @Test
    void shouldAcceptATarOfTheWholeDataDirectory() throws Exception {
        node.writeSnapshot(40);
        Path aside = node.dataDirectory().resolve("set-aside/20250101/snapshots");
        run("mkdir", "-p", aside.toString());
        run("cp", "-r", node.dataDirectory().resolve("snapshots/snapshot-20").toString(), aside.toString());
        run("tar", "-czf", archive.toString(), node.dataDirectory().toString());
        VerifiedBackup verified = BackupFixture.verify(archive);
        assertThat(verified.follows().index()).isEqualTo(40);
        assertThat(verified.last().index()).isEqualTo(60);
        Path restored = directory.resolve("restored");
        BackupFixture.extract(verified, restored);
        Map<String, String> tree = BackupFixture.tree(restored);
        assertThat(tree).containsKey("snapshots/snapshot-40/000012.sst");
        assertThat(tree.keySet()).noneMatch(path -> path.contains("raft") || path.contains("snapshot-20"));
    }

    /** A node uses hard links for files that its state shares with its snapshots. */
    @Test
    void shouldAcceptATarOfADataDirectoryWithHardLinks() throws Exception {
        Path state = Files.createDirectory(node.dataDirectory().resolve("a-state"));
        Path snapshot = node.dataDirectory().resolve("snapshots/snapshot-20");
        for (Path file : new LocalDisk().list(snapshot)) {
            Files.createLink(state.resolve(file.getFileName()), file);
        }
        String topDirectory = node.dataDirectory().getFileName().toString();
        String parent = node.dataDirectory().getParent().toString();
        run("tar", "--sort=name", "-czf", archive.toString(), "-C", parent, topDirectory);

        VerifiedBackup verified = BackupFixture.verify(archive);

        assertThat(verified.last().index()).isEqualTo(60);
        Path restored = directory.resolve("restored");
        BackupFixture.extract(verified, restored);
        assertThat(BackupFixture.tree(restored.resolve("snapshots")))
                .isEqualTo(BackupFixture.tree(snapshot.getParent()));
    }

    @Test
    void shouldAcceptLogOfNodeThatStartedFromSnapshot() throws Exception {
        BackupFixture restoredNode = new BackupFixture(directory.resolve("restored-once"));
        restoredNode.writeSnapshot(20);
        restoredNode.writeLogAfterSnapshot(20, 60);
        run("tar", "-czf", archive.toString(), restoredNode.dataDirectory().toString());
        VerifiedBackup verified = BackupFixture.verify(archive);
        assertThat(verified.warnings()).isEmpty();
        assertThat(verified.last()).isEqualTo(new LogPosition(BackupFixture.TERM, 60));
        Path restored = directory.resolve("restored");
        BackupFixture.extract(verified, restored);
        assertEntries(restored, 21, 60);
    }

    @Test
    void shouldSkipNonContiguousLogWithWarning() throws Exception {
        List<Path> segments = new LocalDisk()
                .list(node.dataDirectory()).stream()
                        .filter(file -> file.toString().endsWith(".wal"))
                        .toList();
        Files.delete(segments.get(1));
        run("tar", "-czf", archive.toString(), node.dataDirectory().toString());
        VerifiedBackup verified = BackupFixture.verify(archive);
        assertThat(verified.last()).isEqualTo(verified.follows());
        assertThat(verified.warnings()).singleElement().asString().contains("the log is not used", "is missing");
    }

    @Test
    void shouldRefuseAPlainTarWhoseNewestSnapshotIsDamagedAndNotCoveredByTheLog() throws Exception {
        node.writeSnapshot(70);
        Files.write(node.dataDirectory().resolve("snapshots/snapshot-70/000012.sst"), new byte[3]);
        run("tar", "-czf", archive.toString(), node.dataDirectory().toString());
        assertThatThrownBy(() -> BackupFixture.verify(archive))
                .isInstanceOf(BackupInvalidException.class)
                .hasMessageContaining("snapshot-70");
    }

    private void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        assertThat(process.waitFor()).as("exit code of %s", List.of(command)).isZero();
        Files.delete(directory.resolve("output"));
    }
}

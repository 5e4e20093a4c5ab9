package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.ArchiveTrimmer;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupWriter;
import io.raftkv.command.Lineage;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.disk.LocalDisk;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a restore starts from the newest full backup that is known to share the chain's history (its lineage). The
 * chain has a full backup at index 10 and incremental ones up to 102 and 104, and a manual full backup is at 100.
 */
final class CheapestBaseTest {
    private static final Lineage LINEAGE = Lineage.parse("0/0-42/1:0123456789abcdef");

    @TempDir
    private Path home;

    private FakeFollowedCluster cluster;
    private Repository repository;
    private CatalogEntry manual;

    private void backUp(Lineage ofManualBackup) throws IOException {
        cluster = new FakeFollowedCluster(home.resolve("data"));
        cluster.lineage = LINEAGE;
        repository = Repository.init(
                DirectoryStorage.of(home.resolve("repository")), Optional.empty(), Optional.empty(), Instant.now());
        try (RepositoryLock lock = repository.lockShared("test", warning -> {})) {
            ChainWriter writer = new ChainWriter(
                    repository,
                    lock,
                    Optional.empty(),
                    cluster,
                    Clock.systemUTC(),
                    step -> BackupProgressListener.NONE);
            BackupChain chain = writer.start(Optional.empty());
            cluster.applied = 98;
            cluster.write();
            cluster.lineage = ofManualBackup;
            manual = writer.start(Optional.empty()).end();
            cluster.lineage = LINEAGE;
            for (int upload = 0; upload < 2; upload++) {
                cluster.write();
                chain = writer.extend(chain, Optional.empty());
            }
        }
    }

    private CtlRun plan(String target) {
        CtlRun run = CtlRun.with(home)
                .run(
                        "restore",
                        "plan",
                        target,
                        "--repo",
                        repository.location(),
                        "--data-dir",
                        home.resolve("restored").toString());
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    @Test
    void shouldReplayOnlyTheLogAfterTheManualBackup() throws IOException {
        backUp(LINEAGE);

        assertThat(plan("latest").out())
                .contains("index 104", "starts from the full backup " + manual.id(), "replays 4 log entries");
        assertThat(plan("--to-time=" + Instant.ofEpochMilli(1101)).out()).contains("index 101", "replays 1 log entry");
        assertThat(plan("--to-index=99").out()).contains("index 99", "replays 89 log entries");
    }

    @Test
    void shouldNotUseABackupWhoseHistoryIsUnknown() throws IOException {
        backUp(null);

        assertThat(plan("latest").out()).contains("replays 94 log entries");
    }

    @Test
    void shouldUseTheWholeChainIfTheManualBackupIsCorrupt() throws IOException {
        backUp(LINEAGE);
        Files.write(repository.file(manual), new byte[(int) manual.sizeBytes()]);

        CtlRun run = plan("latest");

        assertThat(run.out()).contains("index 104", "replays 94 log entries");
        assertThat(run.err()).contains("cannot start from the newer full backup " + manual.id());
    }

    @Test
    void shouldNotConnectALogWhoseEntryHasAnotherTimestamp() throws IOException {
        backUp(LINEAGE);
        Path reverted = home.resolve("reverted");
        DataDirectoryFixture.create(reverted, 99, 99);
        try (Wal wal = WalRecovery.open(
                        new LocalDisk(),
                        reverted,
                        new WalOptions(4096, DataDirectoryFixture.CLUSTER, 1),
                        WalListener.NONE)
                .wal()) {
            wal.append(List.of(new WalEntry(42, 100, WalEntryType.DATA, 1101, new byte[100])));
        }
        Path full = home.resolve("reverted.tar.gz");
        new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(DataDirectoryFixture.source(reverted, 99, 100), full, BackupProgressListener.NONE);
        Path overlapping = repository.file(repository.availableEntries().get(2));

        assertThatThrownBy(() ->
                        new ArchiveTrimmer(new LocalDisk(), Optional.empty()).connect(List.of(full, overlapping), home))
                .hasMessageContaining("does not contain the last entry");
    }
}

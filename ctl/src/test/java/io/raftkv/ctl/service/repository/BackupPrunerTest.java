package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupPrunerTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path directory;

    private DirectoryStorage storage;
    private Repository repository;

    @BeforeEach
    void init() throws IOException {
        storage = new DirectoryStorage(new LocalDisk(), directory);
        Repository.init(storage, Optional.empty(), Optional.empty(), START);
        repository = Repository.open(storage);
    }

    private String add(int hour, String parent) throws IOException {
        CatalogEntry entry = CatalogEntryFixtures.verified(START.plus(Duration.ofHours(hour)), parent);
        Files.writeString(directory.resolve(entry.archive()), "four");
        repository.put(entry);
        return entry.id();
    }

    private List<String> remaining() throws IOException {
        return repository.catalog().entries().stream().map(CatalogEntry::id).toList();
    }

    private void prune(BackupRetentionPolicy policy) throws IOException {
        try (RepositoryLock lock = repository.lockExclusive("backup prune", ignored -> {})) {
            BackupPruner prune = new BackupPruner(repository, lock, Clock.systemUTC());
            prune.execute(prune.decide(policy, Set.of(), Optional.empty()), ignored -> {});
        }
    }

    @Test
    void shouldRefuseWhileArchiveIsNotInCatalog() throws IOException {
        add(0, null);
        add(1, null);
        Files.writeString(directory.resolve("b-20260105T000000Z.tar.gz"), "what is this");

        assertThatThrownBy(() -> prune(new BackupRetentionPolicy(1, 0, 0, 0, 0)))
                .hasMessageContaining("not in the catalog");
        assertThat(remaining()).hasSize(2);
    }

    /** The catalogue alone would keep the one that is gone, and delete the others. */
    @Test
    void shouldKeepNewestBackupWhoseArchiveExists() throws IOException {
        add(0, null);
        String newest = add(1, null);
        String gone = add(2, null);
        Files.delete(directory.resolve(repository.require(gone).archive()));

        prune(new BackupRetentionPolicy(1, 0, 0, 0, 0));

        assertThat(remaining()).containsExactly(newest, gone);
        assertThat(storage.list("").stream().filter(item -> item.name().startsWith("b-")))
                .hasSize(1);
    }

    @Test
    void shouldKeepDrillRecordsOfPrunedBackups() throws IOException {
        String drilled = add(0, null);
        add(1, null);
        try (RepositoryLock lock = repository.lockShared("backup drill", ignored -> {})) {
            repository.record(lock, drilled, BackupCheckResult.good(7, VerificationLevel.RESTORED));
        }

        prune(new BackupRetentionPolicy(1, 0, 0, 0, 0));

        assertThat(remaining()).doesNotContain(drilled);
        assertThat(repository.lastDrills().of(Optional.of("one")).good().backup())
                .isEqualTo(drilled);
        assertThat(new CatalogConsistencyCheck(repository).run()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"6, true", "8, false"})
    void shouldKeepAFinalBackupForAWeekWithoutCountingIt(int ageDays, boolean kept) throws IOException {
        String regular = add(0, null);
        String last = add(
                (int) Duration.between(START, Instant.now()).minusDays(ageDays).toHours(), null);
        repository.put(repository.require(last).asFinalBefore("aaaa"));

        prune(new BackupRetentionPolicy(1, 0, 1, 0, 0));

        assertThat(remaining()).isEqualTo(kept ? List.of(regular, last) : List.of(regular));
    }

    @Test
    void shouldLeaveForeignFilesAlone() throws IOException {
        add(0, null);
        add(1, null);
        Files.writeString(directory.resolve("b-2026.tar.gz"), "somebody's");

        prune(new BackupRetentionPolicy(1, 0, 0, 0, 0));

        assertThat(remaining()).hasSize(1);
        assertThat(directory.resolve("b-2026.tar.gz")).hasContent("somebody's");
    }

    /** A cable, or a server that was away: nothing goes for that, and nothing that continues it. */
    @Test
    void shouldKeepBackupAfterTransientReadFailure() throws IOException {
        String unread = add(0, null);
        String continuing = add(1, unread);
        String damaged = add(2, null);
        String newest = add(3, null);
        try (RepositoryLock lock = repository.lockShared("repo check", ignored -> {})) {
            repository.record(lock, unread, BackupCheckResult.bad(7, VerificationLevel.UNREAD, "I/O error"));
            repository.record(lock, damaged, BackupCheckResult.bad(7, VerificationLevel.BYTES, "changed"));
        }

        prune(new BackupRetentionPolicy(1, 0, 0, 0, 0));

        assertThat(remaining()).containsExactly(unread, continuing, newest);
    }
}

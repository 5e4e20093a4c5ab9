package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which backups a prune deletes from a repository directory. The numbers passed to {@link BackupSequence} are
 * each backup's last log index, and its default cluster is "one".
 */
final class BackupPrunerTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final BackupRetentionPolicy KEEP_ONE = new BackupRetentionPolicy(1, 0, 0, 0, 0);

    @TempDir
    private Path directory;

    private final BackupSequence backups = new BackupSequence();
    private DirectoryStorage storage;
    private Repository repository;

    @BeforeEach
    void init() throws IOException {
        storage = new DirectoryStorage(new LocalDisk(), directory);
        Repository.init(storage, Optional.empty(), Optional.empty(), START);
        repository = Repository.open(storage);
    }

    /**
     * Stores a verified backup dated {@code hour} hours after the start, which is full if it has no parent, and returns
     * its ID.
     */
    private String add(int hour, String parent) throws IOException {
        return store(CatalogEntryFixtures.verified(START.plus(Duration.ofHours(hour)), parent))
                .id();
    }

    private CatalogEntry store(CatalogEntry entry) throws IOException {
        Files.writeString(directory.resolve(entry.archive()), "four");
        repository.put(entry);
        return entry;
    }

    private List<String> remaining() throws IOException {
        return repository.catalog().entries().stream().map(CatalogEntry::id).toList();
    }

    private void prune(BackupRetentionPolicy policy) throws IOException {
        prune(pruner -> pruner.decide(policy, Set.of(), Optional.empty()));
    }

    /** Returns the deleted backups in the order of their deletion. */
    private List<CatalogEntry> prune(Plan plan) throws IOException {
        List<CatalogEntry> deleted = new ArrayList<>();
        try (RepositoryLock lock = lock()) {
            BackupPruner pruner = pruner(lock);
            pruner.execute(plan.decide(pruner), deleted::add);
        }
        return deleted;
    }

    private interface Plan {
        List<RetentionDecision> decide(BackupPruner pruner) throws IOException;
    }

    private RepositoryLock lock() throws IOException {
        return repository.lockExclusive("backup prune", ignored -> {});
    }

    private BackupPruner pruner(RepositoryLock lock) {
        return new BackupPruner(repository, lock, Clock.systemUTC());
    }

    @Test
    void shouldRefuseWhileArchiveIsNotInCatalog() throws IOException {
        add(0, null);
        add(1, null);
        Files.writeString(directory.resolve("b-20260105T000000Z.tar.gz"), "what is this");

        assertThatThrownBy(() -> prune(KEEP_ONE)).hasMessageContaining("not in the catalog");
        assertThat(remaining()).hasSize(2);
    }

    /** A prune that trusted the catalog would keep only the backup whose archive is missing. */
    @Test
    void shouldKeepNewestBackupWhoseArchiveExists() throws IOException {
        add(0, null);
        String newest = add(1, null);
        String gone = add(2, null);
        Files.delete(directory.resolve(repository.require(gone).archive()));

        prune(KEEP_ONE);

        assertThat(remaining()).containsExactly(newest, gone);
        assertThat(storage.list("").stream().filter(item -> item.name().startsWith("b-")))
                .hasSize(1);
    }

    /** A drill is a test restore. */
    @Test
    void shouldKeepDrillRecordsOfPrunedBackups() throws IOException {
        String drilled = add(0, null);
        add(1, null);
        try (RepositoryLock lock = repository.lockShared("backup drill", ignored -> {})) {
            repository.record(lock, drilled, BackupCheckResult.good(7, VerificationLevel.RESTORED));
        }

        prune(KEEP_ONE);

        assertThat(remaining()).doesNotContain(drilled);
        assertThat(repository.lastDrills().of(Optional.of("one")).good().backup())
                .isEqualTo(drilled);
        assertThat(new CatalogConsistencyCheck(repository).run()).isEmpty();
    }

    /** A final backup preserves the data that a restore replaced. */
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

        prune(KEEP_ONE);

        assertThat(remaining()).hasSize(1);
        assertThat(directory.resolve("b-2026.tar.gz")).hasContent("somebody's");
    }

    /** An I/O error does not prove corruption, so the backup and its incremental backup are kept. */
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

        prune(KEEP_ONE);

        assertThat(remaining()).containsExactly(unread, continuing, newest);
    }

    @Test
    void shouldPruneOnlyTheSelectedCluster() throws IOException {
        CatalogEntry expired = store(backups.full(10));
        store(backups.full(20));
        store(backups.from("two", 1).full(10));
        store(backups.full(20));

        assertThat(prune(pruner -> pruner.decide(KEEP_ONE, Set.of("one"), Optional.empty())))
                .containsExactly(expired);
    }

    @Test
    void shouldPruneAReplacedBranchOnceTheRepositoryRecordsTheRestore() throws IOException {
        CatalogEntry older = store(backups.full(10));
        CatalogEntry replaced = store(backups.full(50));
        CatalogEntry restored = store(backups.from("one", 2).full(20));
        new SuccessionFile(repository)
                .update(tree -> tree.afterRestore(replaced.end(), Successor.at(restored.end()), backups.now()));

        assertThat(prune(pruner -> pruner.decide(KEEP_ONE, Set.of(), Optional.empty())))
                .containsExactly(replaced, older);
    }

    @Test
    void shouldKeepTheChainThatARunningBackupExtends() throws IOException {
        CatalogEntry expired = store(backups.full(5));
        CatalogEntry full = store(backups.full(10));
        CatalogEntry parent = store(backups.incremental(full, 20));
        store(backups.full(30));

        try (RepositoryLock lock = lock();
                IncomingBackup running = repository.begin(lock, START, false, Optional.of(parent.id()))) {
            assertThat(pruner(lock).decide(KEEP_ONE, Set.of(), Optional.empty()))
                    .as("the decisions while %s is running", running.id())
                    .filteredOn(decision -> !decision.kept())
                    .extracting(RetentionDecision::entry)
                    .containsExactly(expired);
        }
    }

    /** The child has the older ID, because the clock was set back. */
    @Test
    void shouldDeleteChildrenBeforeParentsAndStopOnRequest() throws IOException {
        String parent = add(1, null);
        add(0, parent);
        String newest = add(2, null);

        try (RepositoryLock lock = lock()) {
            BackupPruner pruner = pruner(lock);
            for (List<String> expected : List.of(List.of(parent, newest), List.of(newest))) {
                boolean complete =
                        pruner.execute(pruner.decide(KEEP_ONE, Set.of(), Optional.empty()), ignored -> {}, () -> true);

                assertThat(remaining()).isEqualTo(expected);
                assertThat(complete).isEqualTo(expected.size() == 1);
            }
        }
    }

    @Test
    void shouldCompleteAnInterruptedDeletionAndReserveDiskSpaceAgain() throws IOException {
        CatalogEntry interrupted = store(backups.full(10).deletingSince(7));
        Files.delete(directory.resolve(RepositorySpaceReserve.FILE));

        assertThat(prune(pruner -> List.of())).containsExactly(interrupted);

        assertThat(directory.resolve(interrupted.archive())).doesNotExist();
        assertThat(directory.resolve(RepositorySpaceReserve.FILE)).isNotEmptyFile();
    }

    @Test
    void shouldRemoveOnlyTheNamedBackupsThatNoOtherBackupNeeds() throws IOException {
        CatalogEntry needed = store(backups.full(10));
        store(backups.incremental(needed, 20));
        CatalogEntry unneeded = store(backups.full(30));

        try (RepositoryLock lock = lock()) {
            assertThat(pruner(lock).decideRemoval(List.of(needed, unneeded)))
                    .extracting(RetentionDecision::entry, RetentionDecision::kept)
                    .containsExactly(tuple(unneeded, false), tuple(needed, true));
        }
    }

    @Test
    void shouldDeleteOnlyMergedArchivesThatAreRecentEnoughToHaveNoUnlistedDescendants() throws IOException {
        store(backups.full(5));
        CatalogEntry full = store(backups.full(10));
        CatalogEntry old = store(backups.continuous(full, 20));
        CatalogEntry recent = store(backups.continuous(old, 30));
        Instant since = backups.now();
        store(backups.incremental(full, 30).withMergeLevel(1));

        assertThat(prune(pruner -> pruner.decideMerged(Duration.ZERO, Set.of(), since)))
                .containsExactly(recent);
    }

    @Test
    void shouldRestoreMissingCopiesOfCatalogEntriesOnlyWhileItHoldsTheLock() throws IOException {
        CatalogEntry entry = store(backups.full(10));
        repository.mirror().delete(entry.id());

        try (RepositoryLock lock = lock()) {
            pruner(lock).updateMirror();
            assertThat(repository.mirror().read(entry.backupId())).contains(entry);

            repository.removeLock(repository.holders().get(0));
            assertThatThrownBy(pruner(lock)::updateMirror).hasMessageContaining("was lost");
        }
    }

    @Test
    void shouldKeepABackupUnderObjectLockAndItsParent() throws IOException {
        directory = Files.createDirectory(directory.resolve("bucket"));
        RepositoryStorage bucket = new ObjectLockStorage(new DirectoryStorage(new LocalDisk(), directory));
        repository = Repository.init(bucket, Optional.empty(), Optional.of(Duration.ofDays(30)), START);
        CatalogEntry expired = store(backups.full(5));
        CatalogEntry parent = store(backups.full(10));
        repository.applyObjectLock(List.of(store(backups.incremental(parent, 20))));
        store(backups.full(30));

        assertThat(prune(pruner -> pruner.decide(KEEP_ONE, Set.of(), Optional.empty())))
                .containsExactly(expired);
    }
}

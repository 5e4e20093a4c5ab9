package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.WrittenArchive;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.testing.DataDirectoryFixture;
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
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the repository behavior that must hold on every storage backend, with concurrent processes and kills. Also
 * inherits the storage contract's tests.
 */
@Tag("seeded")
public abstract class RepositoryContract extends RepositoryStorageContract {
    protected static final Instant BEGUN = Instant.parse("2026-11-22T02:00:01Z");
    /** An upper bound on the number of storage changes in one backup or in the pruning of one chain. */
    private static final int CHANGES_MAX = 40;

    private static final int CONTENDERS = 5;
    private static final int ROUNDS = 3;
    private static final int PAIRS = 3;
    private static final int TORTURE_PAIRS = 50;
    private static final BackupRetentionPolicy KEEP_LAST_ONE = new BackupRetentionPolicy(1, 0, 0, 0, 0);

    @TempDir
    private Path data;

    private int pairs;

    protected Repository init() throws Exception {
        RepositoryStorage storage = user();
        Repository.init(storage, Optional.empty(), Optional.empty(), BEGUN);
        return Repository.open(storage);
    }

    private Repository openAsNewClient() throws Exception {
        return Repository.open(user());
    }

    protected static RepositoryLock sharedLock(Repository repository) throws IOException {
        return repository.lockShared("backup create", ignored -> {});
    }

    private static void assertLocked(Callable<RepositoryLock> acquire) {
        assertThatThrownBy(acquire::call)
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.LOCKED));
    }

    /** Writes a real archive, reads it back, and publishes it. */
    private CatalogEntry writeAndPublish(IncomingBackup incoming) throws IOException {
        synchronized (data) {
            if (!Files.exists(data.resolve("snapshots"))) {
                DataDirectoryFixture.create(data, 60, 100);
            }
        }
        WrittenArchive written = new BackupWriter(new LocalDisk(), Clock.systemUTC())
                .write(DataDirectoryFixture.source(data, 60, 100), incoming.file(), BackupProgressListener.NONE);
        return incoming.publish(
                new BackupVerifier(new LocalDisk()).verify(incoming.file(), BackupProgressListener.NONE),
                incoming.stored(written.sizeBytes(), written.sha256(), Optional.empty()),
                BEGUN);
    }

    protected CatalogEntry backUp(Repository repository, Instant begun) throws IOException {
        try (RepositoryLock lock = sharedLock(repository);
                IncomingBackup incoming = repository.begin(lock, begun, false, Optional.empty())) {
            return writeAndPublish(incoming);
        }
    }

    /** Adds a catalog entry with a dummy archive, dated {@code hour} hours after {@link #BEGUN}, and returns its ID. */
    private static String add(Repository repository, int hour, String parent) throws IOException {
        CatalogEntry entry = CatalogEntryFixtures.verified(BEGUN.plus(Duration.ofHours(hour)), parent);
        add(repository.storage(), entry.archive(), bytes("four"));
        repository.put(entry);
        return entry.id();
    }

    private static List<String> ids(Repository repository) throws IOException {
        return repository.catalog().entries().stream().map(CatalogEntry::id).toList();
    }

    private static void prune(Repository repository) throws IOException {
        try (RepositoryLock lock = repository.lockExclusive("backup prune", ignored -> {})) {
            BackupPruner prune = new BackupPruner(repository, lock, Clock.systemUTC());
            prune.execute(prune.decide(KEEP_LAST_ONE, Set.of(), Optional.empty()), ignored -> {});
        }
    }

    @Test
    void shouldAllowManySharedLocksOrOneExclusiveLock() throws Exception {
        Repository repository = init();
        Repository other = openAsNewClient();
        try (RepositoryLock one = sharedLock(repository);
                RepositoryLock two = sharedLock(other)) {
            one.requireHeld();
            two.requireHeld();
            assertLocked(() -> other.lockExclusive("backup prune", ignored -> {}));
        }
        try (RepositoryLock exclusive = repository.lockExclusive("backup prune", ignored -> {})) {
            exclusive.requireHeld();
            assertLocked(() -> sharedLock(other));
        }
        assertThat(repository.holders()).isEmpty();
    }

    @Test
    void shouldNeverGrantTwoExclusiveLocks() throws Exception {
        init();
        AtomicInteger activeHolders = new AtomicInteger();
        AtomicInteger acquisitions = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(CONTENDERS);
        List<Future<?>> all = new ArrayList<>();
        for (int contender = 0; contender < CONTENDERS; contender++) {
            Repository clientRepository = openAsNewClient();
            all.add(threads.submit(() -> {
                for (int round = 0; round < ROUNDS; round++) {
                    try (RepositoryLock lock = clientRepository.lockExclusive("backup prune", ignored -> {})) {
                        assertThat(activeHolders.incrementAndGet()).isEqualTo(1);
                        lock.requireHeld();
                        acquisitions.incrementAndGet();
                        activeHolders.decrementAndGet();
                    } catch (CtlException e) {
                        assertThat(e.exitCode()).isEqualTo(ExitCode.LOCKED);
                    }
                }
                return null;
            }));
        }
        for (Future<?> each : all) {
            each.get();
        }
        threads.shutdown();
        assertThat(acquisitions).hasPositiveValue();
    }

    @Test
    void shouldDetectRemovedLock() throws Exception {
        Repository repository = init();
        Repository other = openAsNewClient();
        try (RepositoryLock lock = sharedLock(repository)) {
            RepositoryLockFile repositoryLockFile = other.holders().get(0);
            assertThat(repositoryLockFile.stale()).isFalse();
            assertThat(other.removeLock(repositoryLockFile)).isTrue();

            assertThatThrownBy(lock::requireHeld).hasMessageContaining("was lost");
            assertThatThrownBy(() -> repository.delete(lock, null, Instant.now()))
                    .hasMessageContaining("was lost");
            assertThat(other.holders()).isEmpty();
        }
    }

    @Test
    void shouldPublishNothingOnceItsLockIsGone() throws Exception {
        Repository repository = init();
        try (RepositoryLock lock = sharedLock(repository);
                IncomingBackup incoming = repository.begin(lock, BEGUN, false, Optional.empty())) {
            Repository other = openAsNewClient();
            other.removeLock(other.holders().get(0));

            assertThatThrownBy(() -> writeAndPublish(incoming))
                    .isInstanceOfSatisfying(
                            CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.LOCKED));
        }
        assertThat(names(user(), "")).noneMatch(name -> name.startsWith("b-"));
        assertThat(ids(repository)).isEmpty();
        assertThat(user().list("incoming")).isEmpty();
    }

    @Test
    void shouldAcceptBackupsStartedInSameSecond() throws Exception {
        init();
        ExecutorService threads = Executors.newFixedThreadPool(2);
        List<Future<CatalogEntry>> backups = new ArrayList<>();
        for (int client = 0; client < 2; client++) {
            Repository clientRepository = openAsNewClient();
            backups.add(threads.submit(() -> backUp(clientRepository, BEGUN)));
        }
        List<String> ids = new ArrayList<>();
        for (Future<CatalogEntry> each : backups) {
            ids.add(each.get().id());
        }
        threads.shutdown();

        assertThat(ids(openAsNewClient())).hasSize(2).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(new CatalogConsistencyCheck(openAsNewClient()).run()).isEmpty();
    }

    @Test
    void shouldKeepParentOfBackupInProgress() throws Exception {
        Repository repository = init();
        String old = add(repository, 0, null);
        String newest = add(repository, 1, null);
        try (RepositoryLock backupLock = sharedLock(repository);
                IncomingBackup incoming = repository.begin(backupLock, BEGUN, false, Optional.of(old))) {
            Repository other = openAsNewClient();
            assertLocked(() -> other.lockExclusive("backup prune", ignored -> {}));
            // Without the lock, only the backup's marker in incoming/ protects the parent.
            other.removeLock(other.holders().get(0));

            prune(other);

            assertThat(ids(other)).containsExactly(old, newest);
            assertThat(other.storage().list("incoming")).hasSize(1);
            assertThatThrownBy(() -> writeAndPublish(incoming)).hasMessageContaining("was lost");
        }
    }

    @Test
    void shouldLeaveOnlyCompleteBackupsWhenKilledAtAnyPoint() throws Exception {
        init();
        boolean killed = true;
        for (int changes = 0; killed; changes++) {
            assertThat(changes).isLessThan(CHANGES_MAX);
            CrashingStorage crashing = new CrashingStorage(user(), changes);
            try {
                backUp(Repository.open(crashing), BEGUN.plusSeconds(changes));
            } catch (IOException | CtlException e) {
                assertThat(e).hasMessageContaining("killed");
            }
            killed = crashing.isDead();

            Repository next = openAsNewClient();
            assertThat(new CatalogConsistencyCheck(next).run())
                    .as("killed after %s changes", changes)
                    .noneMatch(each -> each.kind().isProblem());
            try (RepositoryLock lock = sharedLock(next)) {
                next.cleanUpAbandoned(lock);
                RepositoryVerifier verifier = new RepositoryVerifier(next, lock, new LocalDisk(), Clock.systemUTC());
                for (CatalogEntry entry : next.catalog().entries()) {
                    verifier.verifyBytes(entry, BackupProgressListener.NONE);
                }
            }
            assertThat(new CatalogConsistencyCheck(next).run())
                    .as("killed after %s changes", changes)
                    .isEmpty();
            assertThat(next.storage().list("incoming")).isEmpty();
            assertThat(next.holders()).isEmpty();
        }
        assertThat(ids(openAsNewClient()))
                .as("the backups that were published before a kill, and the last backup")
                .hasSizeGreaterThan(1);
    }

    @Test
    void shouldKeepBackupsIntactDuringConcurrentBackupAndPrune() throws Exception {
        backUp(init(), BEGUN);

        Campaign.of("two machines, " + getClass().getSimpleName(), PAIRS, TORTURE_PAIRS)
                .forEachSeed(this::backUpAndPruneConcurrently);
    }

    private void backUpAndPruneConcurrently(long seed) throws Exception {
        Instant begun = BEGUN.plusSeconds(++pairs);
        List<Callable<Integer>> machines = new ArrayList<>();
        for (int machine = 0; machine < 2; machine++) {
            Repository clientRepository = openAsNewClient();
            Random random = new Random(seed * 2 + machine);
            machines.add(() -> backUpAndPrune(clientRepository, begun, random));
        }

        atOnce(machines);

        Repository next = openAsNewClient();
        assertThat(new CatalogConsistencyCheck(next).run()).isEmpty();
        assertThat(next.storage().list("incoming")).isEmpty();
        assertThat(ids(next)).isNotEmpty();
        try (RepositoryLock lock = sharedLock(next)) {
            RepositoryVerifier verifier = new RepositoryVerifier(next, lock, new LocalDisk(), Clock.systemUTC());
            for (CatalogEntry entry : next.catalog().entries()) {
                verifier.verifyBytes(entry, BackupProgressListener.NONE);
            }
        }
    }

    /** Runs two random backups or prunes, and returns how many of them failed because the repository was locked. */
    private int backUpAndPrune(Repository clientRepository, Instant begun, Random random) throws IOException {
        int refused = 0;
        for (int turn = 0; turn < 2; turn++) {
            try {
                if (random.nextBoolean()) {
                    backUp(clientRepository, begun);
                } else {
                    prune(clientRepository);
                }
            } catch (CtlException e) {
                assertThat(e.exitCode()).as(e.getMessage()).isEqualTo(ExitCode.LOCKED);
                refused++;
            }
        }
        return refused;
    }

    @Test
    void shouldRecordThatAnArchiveIsMissing() throws Exception {
        Repository repository = init();
        String id = add(repository, 0, null);
        repository.storage().delete(id + ".tar.gz");
        Repository other = openAsNewClient();
        try (RepositoryLock lock = sharedLock(other)) {
            RepositoryVerifier verifier = new RepositoryVerifier(other, lock, new LocalDisk(), Clock.systemUTC());

            assertThatThrownBy(() -> verifier.verifyBytes(other.require(id), BackupProgressListener.NONE))
                    .isInstanceOf(BackupInvalidException.class)
                    .hasMessageContaining(id + ".tar.gz")
                    .hasMessageContaining("it is missing");
        }
        assertThat(repository.require(id).verification().good()).isFalse();
    }

    @Test
    void shouldKeepVerifiedArchiveWhenCatalogWriteRunsOutOfSpace() throws Exception {
        init();
        Repository full = Repository.open(new CatalogDiskFullStorage(new CrashingStorage(user(), Integer.MAX_VALUE)));

        assertThatThrownBy(() -> backUp(full, BEGUN)).isInstanceOfSatisfying(CtlException.class, failure -> {
            assertThat(failure.exitCode()).isEqualTo(ExitCode.PARTIAL);
            assertThat(failure).hasMessageContaining("No space left on device; the backup is kept");
            assertThat(failure.remedy().orElseThrow()).contains("repo check --rebuild --repo " + full.location());
        });

        Repository next = openAsNewClient();
        assertThat(names(next.storage(), "")).contains(ARCHIVE);
        try (RepositoryLock lock = sharedLock(next)) {
            next.cleanUpAbandoned(lock);
        }
        assertThat(ids(next)).hasSize(1).allMatch(ARCHIVE::startsWith);
        assertThat(next.storage().list("incoming")).isEmpty();
    }

    /** A deletion is recorded in the catalog entry first, so that the deleted archive is not reported as missing. */
    @Test
    void shouldLeaveNoBrokenChainWhenPruneIsKilledAtAnyPoint() throws Exception {
        Repository repository = init();
        boolean killed = true;
        for (int changes = 0; killed; changes++) {
            assertThat(changes).isLessThan(CHANGES_MAX);
            String first = add(repository, 0, null);
            add(repository, 1, first);
            String newest = add(repository, 50, null);
            CrashingStorage crashing = new CrashingStorage(user(), changes);
            try {
                prune(Repository.open(crashing));
            } catch (IOException e) {
                assertThat(e).hasMessage("killed");
            }
            killed = crashing.isDead();

            Repository next = openAsNewClient();
            assertThat(new CatalogConsistencyCheck(next).run())
                    .as("killed after %s changes", changes)
                    .noneMatch(each -> each.kind().isProblem());
            prune(next);
            assertThat(ids(next)).containsExactly(newest);
            assertThat(next.storage().list("catalogue")).hasSize(1);
            assertThat(names(next.storage(), "").stream().filter(name -> name.startsWith("b-")))
                    .hasSize(1);
            repository.storage().delete(newest + ".tar.gz");
            repository.storage().delete("catalogue/" + newest + ".json");
        }
    }
}

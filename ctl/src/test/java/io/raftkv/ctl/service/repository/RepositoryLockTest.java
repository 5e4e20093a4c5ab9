package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.ctl.testing.Await;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the lock files with which processes share a backup repository. A holder refreshes its file periodically.
 * Another process can take the lock over once it has expired, or once the holder is known to be dead.
 */
final class RepositoryLockTest {
    private static final RepositoryLockTiming EIGHT_HOUR_EXPIRY =
            new RepositoryLockTiming(Duration.ofHours(8), Duration.ofHours(1));

    @TempDir
    private Path directory;

    private DirectoryStorage storage;
    private Repository repository;
    private final List<String> takenOver = new ArrayList<>();

    @BeforeEach
    void init() throws IOException {
        storage = new DirectoryStorage(new LocalDisk(), directory.resolve("repo"));
        Repository.init(storage, Optional.empty(), Optional.empty(), Instant.now());
        repository = Repository.open(storage, EIGHT_HOUR_EXPIRY);
    }

    private Path onlyLock() throws IOException {
        List<StorageItem> locks = storage.list(RepositoryStorage.LOCKS);
        assertThat(locks).hasSize(1);
        return directory.resolve("repo/locks").resolve(locks.get(0).name());
    }

    private void writeForeignLock(RepositoryLockHolder holder, Duration age) throws IOException {
        storage.create("locks/foreign.json", holder.encode());
        Files.setLastModifiedTime(
                directory.resolve("repo/locks/foreign.json"),
                FileTime.from(Instant.now().minus(age)));
    }

    private RepositoryLockHolder holder(ProcessIdentity process, String namespace) throws IOException {
        RepositoryLockHolder own = RepositoryLockHolder.ofThisProcess("backup prune", true, Instant.now());
        return new RepositoryLockHolder(
                own.operation(), true, "eva", "ops7", process, namespace, own.sinceMillis(), null, null, null);
    }

    private static void assertLocked(Callable<RepositoryLock> take) {
        assertThatThrownBy(take::call)
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.LOCKED));
    }

    /** Scheduled runs must not pile up if a backup takes longer than the interval between them. */
    @Test
    void shouldAllowOneRunPerScheduleAtATime() throws IOException {
        Optional<String> schedule = Optional.of("prod");
        try (RepositoryLock running = repository.lockToAdd("backup create", schedule, takenOver::add)) {
            assertLocked(() -> repository.lockToAdd("backup create", schedule, takenOver::add));
            repository
                    .lockToAdd("backup create", Optional.of("staging"), takenOver::add)
                    .close();
            repository
                    .lockToAdd("backup create", Optional.empty(), takenOver::add)
                    .close();
            running.requireHeld();
        }
        repository.lockToAdd("backup create", schedule, takenOver::add).close();
    }

    @Test
    void shouldTakeOverLockOfDeadProcess() throws IOException {
        ProcessIdentity self = ProcessIdentity.ofThisProcess();
        RepositoryLockHolder own = RepositoryLockHolder.ofThisProcess("x", true, Instant.now());
        // The same PID with another start time identifies a process that has exited.
        ProcessIdentity gone = new ProcessIdentity(self.pid(), self.startTicks() - 1, self.bootId());
        writeForeignLock(holder(gone, own.pidNamespace()), Duration.ZERO);

        try (RepositoryLock lock = repository.lockExclusive("backup prune", takenOver::add)) {
            lock.requireHeld();
        }

        assertThat(takenOver).singleElement().asString().contains("eva on ops7").contains("a stale lock");
    }

    @Test
    void shouldNotAssumeHolderFromAnotherBootOrContainerIsDead() throws IOException {
        ProcessIdentity self = ProcessIdentity.ofThisProcess();
        RepositoryLockHolder own = RepositoryLockHolder.ofThisProcess("x", true, Instant.now());
        for (RepositoryLockHolder other : List.of(
                holder(new ProcessIdentity(1, 1, "another-boot"), own.pidNamespace()),
                holder(new ProcessIdentity(self.pid(), 1, self.bootId()), "pid:[1]"))) {
            writeForeignLock(other, Duration.ofHours(7));
            assertLocked(() -> repository.lockShared("backup create", takenOver::add));
            storage.delete("locks/foreign.json");
        }
    }

    @Test
    void shouldTakeOverLockAfterHeartbeatTimeout() throws IOException {
        writeForeignLock(holder(new ProcessIdentity(1, 1, "another-boot"), ""), Duration.ofHours(9));

        repository.lockExclusive("backup prune", takenOver::add).close();

        assertThat(takenOver).hasSize(1);
    }

    @Test
    void shouldHonorPartiallyWrittenLockUntilItExpires() throws IOException {
        storage.create("locks/half.json", new byte[0]);

        assertLocked(() -> repository.lockShared("backup create", takenOver::add));
        Files.setLastModifiedTime(
                directory.resolve("repo/locks/half.json"),
                FileTime.from(Instant.now().minus(Duration.ofHours(9))));
        repository.lockShared("backup create", takenOver::add).close();
    }

    @Test
    void shouldRefreshLockPeriodically() throws Exception {
        RepositoryLockTiming quick = new RepositoryLockTiming(Duration.ofMinutes(5), Duration.ofMillis(20));
        try (RepositoryLock lock = Repository.open(storage, quick).lockShared("backup create", takenOver::add)) {
            Path file = onlyLock();
            FileTime longAgo = FileTime.from(Instant.now().minus(Duration.ofHours(1)));
            Files.setLastModifiedTime(file, longAgo);
            Await.that(
                    "a refresh of the lock",
                    Duration.ofSeconds(30),
                    () -> Files.getLastModifiedTime(file).compareTo(longAgo) > 0);
            lock.requireHeld();
        }
    }

    /**
     * A holder that cannot refresh its lock stops relying on it after half of the expiry time, even though the file
     * still exists. The lock stays lost when refreshes work again.
     */
    @Test
    void shouldTreatLockAsLostBeforeOthersCanTakeOver() throws Exception {
        RepositoryLockTiming times = new RepositoryLockTiming(Duration.ofMillis(400), Duration.ofMillis(100));
        StallingStorage stalling = new StallingStorage(storage);
        try (RepositoryLock lock = Repository.open(stalling, times).lockShared("backup create", takenOver::add)) {
            lock.requireHeld();
            stalling.stall();
            Await.that("the lock to count as lost", Duration.ofSeconds(30), () -> {
                try {
                    lock.requireHeld();
                    return false;
                } catch (CtlException e) {
                    return e.exitCode() == ExitCode.LOCKED;
                } catch (IOException stillTrying) {
                    return false;
                }
            });
            stalling.resume();
            assertLocked(() -> {
                lock.requireHeld();
                return lock;
            });
        }
    }
}

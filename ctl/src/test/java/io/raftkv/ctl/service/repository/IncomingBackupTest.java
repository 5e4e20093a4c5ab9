package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the cleanup of files that a killed backup process left in a repository directory. */
final class IncomingBackupTest {
    private static final Instant STARTED = Instant.parse("2026-11-22T02:00:01Z");

    @TempDir
    private Path directory;

    private Path root;
    private DirectoryStorage storage;
    private Repository repository;

    @BeforeEach
    void init() throws IOException {
        root = directory.resolve("repo");
        storage = new DirectoryStorage(new LocalDisk(), root);
        Repository.init(storage, Optional.empty(), Optional.empty(), STARTED);
        repository = Repository.open(storage);
    }

    @Test
    void shouldDeleteOnlyAbandonedPartialFiles() throws IOException {
        Repository killedProcess = Repository.open(new CrashingStorage(storage, Integer.MAX_VALUE));
        BackupId abandoned;
        try (RepositoryLock lock = killedProcess.lockShared("backup create", ignored -> {})) {
            abandoned =
                    killedProcess.begin(lock, STARTED, false, Optional.empty()).id();
        }
        try (RepositoryLock lock = repository.lockShared("backup create", ignored -> {});
                IncomingBackup inProgress = repository.begin(lock, STARTED, false, Optional.empty())) {
            Files.writeString(inProgress.file(), "half");
            Files.writeString(root.resolve("incoming/." + abandoned + ".tar.gz.unverified"), "half");
            Files.writeString(root.resolve("incoming/.." + abandoned + ".tar.gz.unverified.partial"), "half");
            Files.writeString(root.resolve("catalogue-notes"), "of somebody");
            Path staleTemporary =
                    Files.createDirectories(root.resolve("catalogue")).resolve(".b-1.json.x.new");
            Files.writeString(staleTemporary, "cut");
            Files.writeString(root.resolve(".last-run.json.y.new"), "being written");
            Files.setLastModifiedTime(
                    staleTemporary, FileTime.from(Instant.now().minus(Duration.ofDays(1))));

            assertThat(repository.cleanUpAbandoned(lock)).containsExactly(abandoned);

            assertThat(storage.list("incoming"))
                    .extracting(StorageItem::name)
                    .containsExactlyInAnyOrder(inProgress.id() + ".json", inProgress.id() + ".tar.gz");
            assertThat(staleTemporary).doesNotExist();
            assertThat(root.resolve(".last-run.json.y.new")).exists();
            assertThat(root.resolve("catalogue-notes")).exists();
        }
    }
}

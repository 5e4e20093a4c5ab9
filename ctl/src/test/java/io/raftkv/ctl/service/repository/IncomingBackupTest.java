package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;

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

/** What is left in a directory of a backup whose maker was killed. */
final class IncomingBackupTest {
    private static final Instant BEGUN = Instant.parse("2026-11-22T02:00:01Z");

    @TempDir
    private Path directory;

    private Path place;
    private DirectoryStorage storage;
    private Repository repository;

    @BeforeEach
    void init() throws IOException {
        place = directory.resolve("repo");
        storage = new DirectoryStorage(new LocalDisk(), place);
        Repository.init(storage, Optional.empty(), Optional.empty(), BEGUN);
        repository = Repository.open(storage);
    }

    @Test
    void shouldDeleteOnlyAbandonedPartialFiles() throws IOException {
        Repository ofTheDead = Repository.open(new CrashingStorage(storage, Integer.MAX_VALUE));
        BackupId dead;
        try (RepositoryLock lock = ofTheDead.lockShared("backup create", ignored -> {})) {
            dead = ofTheDead.begin(lock, BEGUN, false, Optional.empty()).id();
        }
        try (RepositoryLock lock = repository.lockShared("backup create", ignored -> {});
                IncomingBackup alive = repository.begin(lock, BEGUN, false, Optional.empty())) {
            Files.writeString(alive.file(), "half");
            Files.writeString(place.resolve("incoming/." + dead + ".tar.gz.unverified"), "half");
            Files.writeString(place.resolve("incoming/.." + dead + ".tar.gz.unverified.partial"), "half");
            Files.writeString(place.resolve("catalogue-notes"), "of somebody");
            Path cut = Files.createDirectories(place.resolve("catalogue")).resolve(".b-1.json.x.new");
            Files.writeString(cut, "cut");
            Files.writeString(place.resolve(".last-run.json.y.new"), "being written");
            Files.setLastModifiedTime(cut, FileTime.from(Instant.now().minus(Duration.ofDays(1))));

            assertThat(repository.cleanUpAbandoned(lock)).containsExactly(dead);

            assertThat(storage.list("incoming"))
                    .extracting(StorageItem::name)
                    .containsExactlyInAnyOrder(alive.id() + ".json", alive.id() + ".tar.gz");
            assertThat(cut).doesNotExist();
            assertThat(place.resolve(".last-run.json.y.new")).exists();
            assertThat(place.resolve("catalogue-notes")).exists();
        }
    }
}

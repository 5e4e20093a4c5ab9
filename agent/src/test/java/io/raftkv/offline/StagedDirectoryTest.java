package io.raftkv.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a directory is created atomically, by filling {@code <name>.part} and then renaming it into place. */
class StagedDirectoryTest {
    @TempDir
    Path home;

    private final Disk disk = new LocalDisk();

    @Test
    void shouldRejectConcurrentCreationOfSameDirectory() throws Exception {
        Path target = home.resolve("restored");
        StagedDirectory.of(disk, target).create(staging -> {
            Files.writeString(staging.resolve("first"), "1");
            assertThatThrownBy(() -> StagedDirectory.of(disk, target).create(other -> {}))
                    .isInstanceOf(OfflineException.class)
                    .hasMessageContaining("is already creating");
            Files.writeString(staging.resolve("second"), "2");
        });
        assertThat(disk.list(target)).containsExactly(target.resolve("first"), target.resolve("second"));
        assertThat(disk.list(home)).containsExactly(target);
    }

    @Test
    void shouldNotDeleteUnrelatedFilesAsLeftovers() throws Exception {
        Path archive = home.resolve("restored.part/backup.tar.gz");
        Files.createDirectories(archive.getParent());
        Files.writeString(archive, "the only one");

        assertThatThrownBy(
                        () -> StagedDirectory.of(disk, home.resolve("restored")).create(staging -> {}))
                .isInstanceOf(OfflineException.class)
                .hasMessageContaining("it contains backup.tar.gz");
        assertThat(archive).hasContent("the only one");
    }

    @Test
    void shouldCleanUpAfterFailure() throws Exception {
        Path target = home.resolve("restored");
        StagedDirectory directory = StagedDirectory.of(disk, target);
        assertThatThrownBy(() -> directory.create(staging -> Files.delete(staging.resolve("missing"))))
                .hasMessageContaining("missing");
        assertThat(disk.list(home)).isEmpty();
    }
}

package io.raftkv.ctl.service.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.InsufficientSpaceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryRestoreDirectoryTest {
    @TempDir
    private Path parent;

    /** A directory is abandoned if its lock file exists and no process holds the lock. A drill is a test restore. */
    @Test
    void shouldDeleteOnlyAbandonedDrillDirectories() throws Exception {
        Path abandoned = Files.createDirectories(parent.resolve("raftkv-drill-0badcafe/data"));
        Files.writeString(abandoned.resolve("something"), "restored");
        Files.createFile(parent.resolve("raftkv-drill-0badcafe.lock"));
        Path withoutLockFile = Files.createDirectory(parent.resolve("raftkv-drill-notes"));
        List<Path> cleared = new ArrayList<>();

        try (TemporaryRestoreDirectory first = TemporaryRestoreDirectory.create(parent, cleared::add);
                TemporaryRestoreDirectory second = TemporaryRestoreDirectory.create(parent, cleared::add)) {
            assertThat(cleared).containsExactly(abandoned.getParent());
            assertThat(first.path()).isDirectory().isNotEqualTo(second.path());
            assertThat(Files.getPosixFilePermissions(first.path()))
                    .as("only the owner's permissions")
                    .hasSize(3);
        }

        try (var left = Files.list(parent)) {
            assertThat(left).containsExactly(withoutLockFile);
        }
    }

    @Test
    void shouldRefuseWhenDiskSpaceIsInsufficient() {
        assertThatThrownBy(() -> TemporaryRestoreDirectory.requireDiskSpace(parent, Long.MAX_VALUE / 2))
                .isInstanceOf(InsufficientSpaceException.class);
    }
}

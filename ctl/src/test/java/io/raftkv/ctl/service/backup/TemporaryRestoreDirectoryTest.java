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

    @Test
    void shouldDeleteOnlyAbandonedDrillDirectories() throws Exception {
        Path dead = Files.createDirectories(parent.resolve("raftkv-drill-0badcafe/data"));
        Files.writeString(dead.resolve("something"), "restored");
        Files.createFile(parent.resolve("raftkv-drill-0badcafe.lock"));
        Path foreign = Files.createDirectory(parent.resolve("raftkv-drill-notes"));
        List<Path> cleared = new ArrayList<>();

        try (TemporaryRestoreDirectory living = TemporaryRestoreDirectory.create(parent, cleared::add);
                TemporaryRestoreDirectory second = TemporaryRestoreDirectory.create(parent, cleared::add)) {
            assertThat(cleared).containsExactly(dead.getParent());
            assertThat(living.path()).isDirectory().isNotEqualTo(second.path());
            assertThat(Files.getPosixFilePermissions(living.path())).hasSize(3);
        }

        try (var left = Files.list(parent)) {
            assertThat(left).containsExactly(foreign);
        }
    }

    @Test
    void shouldRefuseWhenDiskSpaceIsInsufficient() {
        assertThatThrownBy(() -> TemporaryRestoreDirectory.requireDiskSpace(parent, Long.MAX_VALUE / 2))
                .isInstanceOf(InsufficientSpaceException.class);
    }
}

package io.raftkv.ctl.service.repository.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchDirectoryTest {
    @TempDir
    private Path parent;

    /**
     * Creating a scratch directory checks the other directories' lock files to find abandoned ones. Closing any
     * descriptor of a file releases the process's POSIX lock on it, so that check must skip the process's own files.
     */
    @Test
    void shouldKeepItsLockWhenTheSameProcessCreatesAnotherDirectory() throws IOException {
        List<Path> cleared = new ArrayList<>();
        try (ScratchDirectory first = ScratchDirectory.create(parent, cleared::add);
                ScratchDirectory second = ScratchDirectory.create(parent, cleared::add)) {
            for (ScratchDirectory directory : List.of(first, second)) {
                Object inode = Files.getAttribute(Path.of(directory.path() + ".lock"), "unix:ino");
                assertThat(Files.readAllLines(Path.of("/proc/locks")))
                        .as("the kernel's locks")
                        .anyMatch(lock -> lock.contains(":" + inode + " "));
            }
        }
        assertThat(cleared).isEmpty();
    }
}

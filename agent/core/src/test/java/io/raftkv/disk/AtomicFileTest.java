package io.raftkv.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.Paths;
import org.junit.jupiter.api.Test;

/**
 * Tests that a power cut leaves either the old or the new content, and always the new content once {@code write} has
 * returned.
 */
class AtomicFileTest {
    private static final Path DIRECTORY = Paths.get("/data");
    private static final Path FILE = DIRECTORY.resolve("identity");
    private static final byte[] OLD = "old content".repeat(100).getBytes(StandardCharsets.UTF_8);
    private static final byte[] NEW = "new content, longer".repeat(100).getBytes(StandardCharsets.UTF_8);

    @Test
    void shouldHoldOldOrNewContentAfterAPowerCutAtAnyOperation() throws IOException {
        boolean finished = false;
        for (int operation = 1; !finished; operation++) {
            for (Survival survival : Survival.values()) {
                SimulatedDisk disk = diskWithOldContent();
                disk.cutPowerAt(disk.operations() + operation);
                try {
                    new AtomicFile(disk, FILE).write(NEW);
                    finished = true;
                } catch (SimulatedDisk.PowerCut e) {
                    finished = false;
                }
                disk.crash(survival);
                byte[] found = new AtomicFile(disk, FILE).read().orElseThrow();
                assertThat(found)
                        .as("power cut at operation %s, %s", operation, survival)
                        .isIn(finished ? new byte[][] {NEW} : new byte[][] {OLD, NEW});
                new AtomicFile(disk, FILE).write(NEW);
                assertThat(new AtomicFile(disk, FILE).read()).hasValue(NEW);
            }
        }
    }

    @Test
    void shouldReadOnlyDurableContent() throws IOException {
        for (int operation = 1; operation < 8; operation++) {
            SimulatedDisk disk = diskWithOldContent();
            disk.cutPowerAt(disk.operations() + operation);
            try {
                new AtomicFile(disk, FILE).write(NEW);
            } catch (SimulatedDisk.PowerCut e) {
                // The exception only interrupts the write. The kill below keeps the unsynced data readable.
            }
            disk.kill();
            byte[] read = new AtomicFile(disk, FILE).read().orElseThrow();
            disk.crash(Survival.NOTHING);
            assertThat(new AtomicFile(disk, FILE).read()).hasValue(read);
        }
    }

    @Test
    void shouldKeepOldContentWhenFsyncFails() throws IOException {
        SimulatedDisk disk = diskWithOldContent();
        disk.failFsyncAfter(0);
        assertThatThrownBy(() -> new AtomicFile(disk, FILE).write(NEW)).isInstanceOf(SimulatedDisk.FsyncFailed.class);
        assertThat(new AtomicFile(disk, FILE).read()).hasValue(OLD);
        disk.crash(Survival.EVERYTHING);
        assertThat(new AtomicFile(disk, FILE).read()).hasValue(OLD);
    }

    @Test
    void shouldBeEmptyWhenThereIsNoFile() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(1);
        disk.createDirectories(DIRECTORY);
        AtomicFile file = new AtomicFile(disk, FILE);
        assertThat(file.read()).isEmpty();
        file.write(NEW);
        file.delete();
        assertThat(file.read()).isEmpty();
    }

    @Test
    void shouldSyncDeletionStartedByKilledProcess() throws IOException {
        SimulatedDisk disk = diskWithOldContent();
        disk.delete(FILE);
        disk.kill();
        new AtomicFile(disk, FILE).delete();
        disk.crash(Survival.NOTHING);
        assertThat(new AtomicFile(disk, FILE).read()).isEmpty();
    }

    private static SimulatedDisk diskWithOldContent() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(7);
        disk.createDirectories(DIRECTORY);
        new AtomicFile(disk, FILE).write(OLD);
        return disk;
    }
}

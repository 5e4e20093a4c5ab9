package io.raftkv.wal;

import static io.raftkv.wal.SmallLog.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SegmentPreallocatorTest {
    private static final int SEGMENT_BYTES = 1_500_000;

    private final SimulatedDisk disk = SmallLog.diskOf(Map.of());
    private final SegmentPreallocator preallocator =
            new SegmentPreallocator(disk, DIRECTORY, SEGMENT_BYTES, Runnable::run);

    SegmentPreallocatorTest() throws IOException {}

    @Test
    void shouldReplaceAStaleSpareWithZerosThatAreSyncedToDisk() throws IOException {
        disk.place(DIRECTORY.resolve("next.spare"), new byte[] {1, 2, 3});

        preallocator.request();
        Path spare = preallocator.take().orElseThrow();
        disk.syncDirectory(DIRECTORY);
        disk.crash(SimulatedDisk.Survival.NOTHING);

        assertThat(disk.content(spare)).isEqualTo(new byte[SEGMENT_BYTES]);
    }

    @Test
    void shouldDeleteAPartialSpareOnAFullDiskAndRetryForTheNextSegment() {
        disk.setUsableBytes(1000);
        preallocator.request();
        assertThat(disk.list(DIRECTORY)).isEmpty();

        disk.setUsableBytes(Long.MAX_VALUE);
        preallocator.request();
        assertThat(preallocator.take()).isEmpty();

        preallocator.request();
        assertThat(preallocator.take()).isPresent();
    }
}

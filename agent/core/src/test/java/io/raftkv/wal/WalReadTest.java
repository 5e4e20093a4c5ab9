package io.raftkv.wal;

import static io.raftkv.wal.SmallLog.DIRECTORY;
import static io.raftkv.wal.WalFixture.appendOneByOne;
import static io.raftkv.wal.WalFixture.entries;
import static io.raftkv.wal.WalFixture.readAll;
import static io.raftkv.wal.WalFixture.requireSame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.DiskFile;
import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reads from an open WAL, which come from a bounded cache or are validated as they are read from disk. */
final class WalReadTest {
    private final MonitoredDisk disk = new MonitoredDisk(new SimulatedDisk(0));
    private final WalFixture fixture = new WalFixture(disk, DIRECTORY);
    private final RecordingWalListener listener = new RecordingWalListener();

    @Test
    void shouldServeRecentEntriesWithoutReadingTheDisk() throws IOException {
        List<WalEntry> entries = entries(1, 1, 150, 100);
        try (Wal wal = fixture.open().wal()) {
            for (WalEntry entry : entries) {
                wal.append(List.of(entry));
                assertThat(wal.read(entry.index() + 1)).isNull();
            }
            wal.truncatePrefix(100);

            requireSame("recent entries", readAll(wal), entries.subList((int) wal.firstIndex() - 1, 150));
            assertThat(disk.readBytes()).isZero();
        }
    }

    @Test
    void shouldCacheOnlyTheLatestEightMebibytes() throws IOException {
        try (Wal wal = fixture.open().wal()) {
            wal.append(entries(1, 1, 5, 2_000_000));
            assertThat(cachedIndexes(wal)).containsExactly(2L, 3L, 4L, 5L);

            wal.truncateSuffix(4);
            wal.append(entries(2, 5, 5, 2_000_000));

            assertThat(cachedIndexes(wal)).containsExactly(2L, 3L, 4L, 5L);
        }
    }

    @Test
    void shouldBoundTheCacheEvenIfEntriesAreEmpty() throws IOException {
        try (Wal wal = fixture.open().wal()) {
            wal.append(entries(1, 1, 120_000, 0));

            assertThat(isCached(wal, 1)).isFalse();
            assertThat(isCached(wal, 120_000)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAnEntryThatWasCorruptedAfterRecovery(boolean truncated) throws IOException {
        try (Wal wal = reopenedLog()) {
            Path segment = wal.segments().get(0).file();
            long offset = SegmentHeader.SIZE_BYTES + wal.recordBytes(0, 1);
            try (DiskFile file = disk.openForWriting(segment)) {
                if (truncated) {
                    file.truncate(offset + 100);
                } else {
                    file.write(ByteBuffer.allocate(8), offset + 100);
                }
            }

            assertThatThrownBy(() -> wal.read(2)).isInstanceOfSatisfying(WalCorruptException.class, e -> {
                assertThat(e.file()).isEqualTo(segment);
                assertThat(e.offsetBytes()).isEqualTo(offset);
            });
            assertThat(listener.drain()).containsExactly("readFailed");
            requireSame("the intact entry", List.of(wal.read(1)), entries(1, 1, 1, 1500));
        }
    }

    @Test
    void shouldNotReportAFailureIfCompactionDeletesAnEntryDuringItsRead() throws IOException {
        try (Wal wal = reopenedLog()) {
            disk.beforeRead(file -> wal.truncatePrefix(3));

            assertThat(wal.read(1)).isNull();
            assertThat(listener.drain()).doesNotContain("readFailed");
        }
    }

    /** Returns a log with an empty cache and two segments of two entries each. */
    private Wal reopenedLog() throws IOException {
        try (Wal wal = fixture.open().wal()) {
            appendOneByOne(wal, entries(1, 1, 4, 1500));
        }
        return fixture.open(listener).wal();
    }

    private List<Long> cachedIndexes(Wal wal) throws IOException {
        List<Long> cached = new ArrayList<>();
        for (long index = wal.firstIndex(); index <= wal.lastIndex(); index++) {
            if (isCached(wal, index)) {
                cached.add(index);
            }
        }
        return cached;
    }

    private boolean isCached(Wal wal, long index) throws IOException {
        long readBefore = disk.readBytes();
        assertThat(wal.read(index).index()).isEqualTo(index);
        return disk.readBytes() == readBefore;
    }
}

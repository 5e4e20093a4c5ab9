package io.raftkv.wal;

import static io.raftkv.wal.SmallLog.DIRECTORY;
import static io.raftkv.wal.WalFixture.appendOneByOne;
import static io.raftkv.wal.WalFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.raftkv.campaign.Campaign;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.wal.Wal.WalClosedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the WAL reports its disk usage exactly, and releases disk space, file descriptors and its lock. */
@Tag("seeded")
final class WalResourceTest {
    private static final int ENTRIES = 8;
    /** Fails a run that is blocked by a leaked lock. */
    private static final Duration RUN_TIMEOUT = Duration.ofSeconds(60);

    private final SimulatedDisk storage = new SimulatedDisk(0);
    private final RecordingWalListener listener = new RecordingWalListener();

    @Test
    void shouldReportItsFileSizesAndLeakNothingAfterAnyCall() {
        ExecutorService caller = Executors.newSingleThreadExecutor();
        try {
            Campaign.of("resources of the log", 10, 200)
                    .forEachSeed(seed -> assertTimeoutPreemptively(RUN_TIMEOUT, () -> checkRandomCalls(seed, caller)));
        } finally {
            caller.shutdownNow();
        }
    }

    private static void checkRandomCalls(long seed, ExecutorService caller) throws Exception {
        Random random = new Random(seed);
        SimulatedDisk files = new SimulatedDisk(seed);
        MonitoredDisk disk = new MonitoredDisk(files);
        LogModel model = new LogModel();
        for (int restart = 0; restart < 3; restart++) {
            Wal wal = new WalFixture(disk, DIRECTORY).open().wal();
            model.requireRecovered(wal);
            for (int call = 0; call < 20; call++) {
                caller.submit(() -> {
                            model.makeRandomCall(wal, random);
                            if (random.nextInt(10) == 0) {
                                wal.endSegment();
                            }
                            return null;
                        })
                        .get();

                // This call blocks if the other thread still holds the WAL's lock.
                assertThat(wal.awaitDurable(wal.lastIndex(), Duration.ZERO)).isTrue();
                assertThat(wal.segments().stream().collect(Collectors.toMap(SegmentInfo::file, SegmentInfo::sizeBytes)))
                        .isEqualTo(segmentSizes(files));
                assertThat(disk.openFiles())
                        .as("one reader for each segment, and one writer")
                        .isEqualTo(wal.segments().size() + 1);
            }
            wal.close();
            assertThat(disk.openFiles()).isZero();
        }
    }

    @Test
    void shouldFreeExactlyTheSpaceThatAHoldReportsAsRetained() throws IOException {
        for (long held = 1; held <= ENTRIES; held++) {
            for (long kept = held; kept <= ENTRIES; kept++) {
                SimulatedDisk disk = new SimulatedDisk(0);
                try (Wal wal = filledLog(disk)) {
                    LogHold hold = wal.hold(held);
                    long predicted = wal.bytesAfter(held - 1);
                    wal.truncatePrefix(kept);
                    assertThat(wal.deletableBytes()).isEqualTo(predicted);
                    long expected = usedBytes(disk) - hold.retainedBytes();

                    hold.close();

                    assertThat(usedBytes(disk))
                            .as("held %s, kept %s", held, kept)
                            .isEqualTo(expected);
                }
            }
        }
    }

    @Test
    void shouldReportAppendedAndCompactedBytes() throws IOException {
        try (Wal wal = filledLog(storage)) {
            wal.append(entries(1, ENTRIES + 1, ENTRIES + 3, 100));
            assertThat(listener.drain()).containsExactly("appended 3 " + wal.recordBytes(ENTRIES, ENTRIES + 3));
            long usedBefore = usedBytes(storage);

            wal.truncatePrefix(5);
            wal.truncatePrefix(5);

            assertThat(listener.drain()).containsExactly("compacted " + (usedBefore - usedBytes(storage)));
        }
    }

    @Test
    void shouldFailTheLogButNotTheBackupIfReleasedSegmentsCannotBeDeleted() throws IOException {
        try (Wal wal = filledLog(storage)) {
            LogHold hold = wal.hold(1);
            wal.truncatePrefix(ENTRIES);
            storage.failFsyncAfter(0);

            hold.close();

            assertThat(listener.drain()).containsExactly("compactionFailed", "failed");
            assertThatThrownBy(() -> wal.append(List.of())).isInstanceOf(WalClosedException.class);
        }
    }

    @Test
    void shouldDeleteNothingWhenAHoldOutlivesTheLog() throws IOException {
        LogHold hold;
        try (Wal wal = filledLog(storage)) {
            hold = wal.hold(1);
            wal.truncatePrefix(ENTRIES);
        }
        List<Path> files = storage.list(DIRECTORY);

        hold.close();

        assertThat(storage.list(DIRECTORY)).isEqualTo(files);
    }

    /** Returns a log with two entries in each segment. */
    private Wal filledLog(SimulatedDisk disk) throws IOException {
        Wal wal = new WalFixture(disk, DIRECTORY).open(listener).wal();
        appendOneByOne(wal, entries(1, 1, ENTRIES, 1500));
        listener.drain();
        return wal;
    }

    private static long usedBytes(SimulatedDisk disk) throws IOException {
        return segmentSizes(disk).values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<Path, Long> segmentSizes(SimulatedDisk disk) throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        for (Path file : disk.list(DIRECTORY)) {
            if (file.toString().endsWith(SegmentName.SUFFIX)) {
                sizes.put(file, (long) disk.content(file).length);
            }
        }
        return sizes;
    }
}

package io.raftkv.wal;

import static io.raftkv.wal.WalFixture.appendOneByOne;
import static io.raftkv.wal.WalFixture.described;
import static io.raftkv.wal.WalFixture.entries;
import static io.raftkv.wal.WalFixture.entry;
import static io.raftkv.wal.WalFixture.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.wal.Wal.WalClosedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the WAL on a real disk, with segments of 4 KiB. Most tests reopen the WAL to verify that a change was
 * persisted. {@code entries(term, from, to, payloadBytes)} creates a range of entries.
 */
class WalTest {
    @TempDir
    Path directory;

    private final Disk disk = new LocalDisk();

    private WalFixture fixture() {
        return new WalFixture(disk, directory);
    }

    @Test
    void shouldBeginWithIndexOneWhenTheDirectoryIsEmpty() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            assertThat(wal.firstIndex()).isEqualTo(1);
            assertThat(wal.lastIndex()).isZero();
            assertThat(wal.lastTerm()).isZero();
            assertThat(wal.read(1)).isNull();
            assertThat(wal.termAt(1)).isZero();
        }
    }

    @Test
    void shouldReadAppendedEntriesAfterReopening() throws IOException {
        List<WalEntry> written = new ArrayList<>(entries(1, 1, 3, 100));
        written.add(new WalEntry(2, 4, WalEntryType.NO_OP, 0, new byte[0]));
        written.add(WalFixture.configuration(2, 5, "node1:7000"));
        written.addAll(entries(2, 6, 7, 333));
        try (Wal wal = fixture().open().wal()) {
            assertThat(wal.append(written.subList(0, 3))).isEqualTo(3);
            assertThat(wal.append(written.subList(3, 7))).isEqualTo(7);
        }
        RecoveredWal recovered = fixture().open();
        try (Wal wal = recovered.wal()) {
            assertThat(described(readAll(wal))).isEqualTo(described(written));
            assertThat(recovered.tornBytes()).isZero();
            assertThat(described(recovered.configurations())).isEqualTo(described(written.subList(4, 5)));
            assertThat(List.of(wal.termAt(0), wal.termAt(3), wal.termAt(4), wal.termAt(7), wal.termAt(8)))
                    .containsExactly(0L, 1L, 2L, 2L, 0L);
        }
    }

    @Test
    void shouldContinueAppendingAfterReopening() throws IOException {
        for (int run = 0; run < 5; run++) {
            try (Wal wal = fixture().open().wal()) {
                wal.append(entries(1, run * 10 + 1, run * 10 + 10, 50));
            }
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(described(readAll(wal))).isEqualTo(described(entries(1, 1, 50, 50)));
        }
    }

    @Test
    void shouldMeasureARangeOfRecordsRegardlessOfSegmentBoundaries() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 60, 400));
            long recordBytes = RecordHeader.recordBytes(400);

            for (int after = 0; after <= 60; after++) {
                assertThat(wal.recordBytes(after, 99)).isEqualTo((60 - after) * recordBytes);
                assertThat(wal.recordBytes(0, after)).isEqualTo(after * recordBytes);
            }
        }
    }

    @Test
    void shouldRollIntoNewSegmentsWithinTheConfiguredSize() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 60, 400));
            assertThat(wal.segments())
                    .hasSizeGreaterThan(5)
                    .allSatisfy(segment -> assertThat(segment.sizeBytes())
                            .isLessThanOrEqualTo(WalFixture.SEGMENT_BYTES + RecordHeader.SIZE_BYTES));
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(described(readAll(wal))).isEqualTo(described(entries(1, 1, 60, 400)));
        }
    }

    @Test
    void shouldWriteABatchLargerThanASegmentIntoOneSegment() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            wal.append(entries(1, 1, 2, 100));
            wal.append(entries(1, 3, 12, 3000));
            wal.append(entries(1, 13, 13, 10));
            assertThat(wal.segments()).hasSize(3);
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(wal.lastIndex()).isEqualTo(13);
            assertThat(wal.read(7).payload()).isEqualTo(entry(1, 7, 3000).payload());
        }
    }

    @Test
    void shouldRejectOutOfSequenceEntries() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            wal.append(entries(2, 1, 3, 10));
            assertThatThrownBy(() -> wal.append(entries(2, 5, 5, 10))).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> wal.append(entries(1, 4, 4, 10))).isInstanceOf(IllegalArgumentException.class);
            assertThat(wal.append(entries(2, 4, 4, 10))).isEqualTo(4);
        }
    }

    /** A payload may have at most 256 MiB and a batch 1 GiB. A segment must have at least 4 KiB. */
    @Test
    void shouldRejectInvalidArgumentsAndRemainUsable() throws IOException {
        byte[] shared = new byte[1 << 20];
        List<WalEntry> oversizedBatch = LongStream.rangeClosed(10, 10 + 1024)
                .mapToObj(index -> new WalEntry(1, index, WalEntryType.DATA, 0, shared))
                .toList();
        try (Wal wal = fixture().open().wal()) {
            wal.reset(10);
            List<ThrowingCallable> calls = List.of(
                    () -> wal.append(List.of(new WalEntry(1, 10, WalEntryType.DATA, 0, new byte[(256 << 20) + 1]))),
                    () -> wal.append(oversizedBatch),
                    () -> wal.truncateSuffix(8),
                    () -> wal.reset(0),
                    () -> new WalEntry(-1, 1, WalEntryType.DATA, 0, shared),
                    () -> new WalEntry(1, 0, WalEntryType.DATA, 0, shared),
                    () -> new WalEntry(1, 1, WalEntryType.DATA, -1, shared),
                    () -> new WalOptions(4095, WalFixture.CLUSTER, 1));

            assertThat(calls).allSatisfy(call -> assertThatThrownBy(call).isInstanceOf(IllegalArgumentException.class));
            assertThat(wal.append(entries(1, 10, 10, 10))).isEqualTo(10);
        }
    }

    @Test
    void shouldStartANewSegmentOnlyWhenTheCurrentSegmentIsFullOrEnded() throws IOException {
        int halfSegmentPayloadBytes =
                (int) (WalFixture.SEGMENT_BYTES - SegmentHeader.SIZE_BYTES) / 2 - RecordHeader.SIZE_BYTES;
        try (Wal wal = fixture().open().wal()) {
            wal.endSegment();
            wal.append(entries(1, 1, 1, halfSegmentPayloadBytes));
            wal.truncateSuffix(1);
            wal.append(entries(1, 2, 2, halfSegmentPayloadBytes));
            wal.append(entries(1, 3, 3, 0));
            wal.endSegment();
            appendOneByOne(wal, entries(1, 4, 5, 0));

            assertThat(wal.segments()).extracting(SegmentInfo::firstIndex).containsExactly(1L, 3L, 4L);
        }
    }

    @Test
    void shouldDiscardTheOldTermsInAReset() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            for (long index = 1; index <= 9; index++) {
                wal.append(List.of(entry(index, index, 10)));
            }
            wal.reset(3);
            wal.append(entries(20, 3, 9, 10));

            assertThat(LongStream.rangeClosed(3, 9).map(wal::termAt)).containsOnly(20L);
        }
    }

    @Test
    void shouldTruncateSuffixAcrossSegmentsAndContinueAppending() throws IOException {
        for (int kept = 0; kept <= 30; kept++) {
            Path caseDirectory = directory.resolve("kept-" + kept);
            WalFixture fixture = new WalFixture(disk, caseDirectory);
            try (Wal wal = fixture.open().wal()) {
                appendOneByOne(wal, entries(1, 1, 30, 500));
                wal.truncateSuffix(kept);
                assertThat(described(readAll(wal))).isEqualTo(described(entries(1, 1, kept, 500)));
                assertThat(wal.termAt(kept + 1)).isZero();
            }
            try (Wal wal = fixture.open().wal()) {
                assertThat(wal.lastIndex()).isEqualTo(kept);
                wal.append(entries(2, kept + 1, kept + 3, 700));
            }
            try (Wal wal = fixture.open().wal()) {
                List<WalEntry> expected = new ArrayList<>(entries(1, 1, kept, 500));
                expected.addAll(entries(2, kept + 1, kept + 3, 700));
                assertThat(described(readAll(wal))).isEqualTo(described(expected));
            }
        }
    }

    @Test
    void shouldDeleteOnlyWholeSegmentsBelowThePrefix() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 60, 400));
            long secondSegment = wal.segments().get(1).firstIndex();
            wal.truncatePrefix(secondSegment - 1);
            assertThat(wal.firstIndex()).isEqualTo(1);
            wal.truncatePrefix(secondSegment + 1);
            assertThat(wal.firstIndex()).isEqualTo(secondSegment);
            assertThat(wal.read(secondSegment - 1)).isNull();
            wal.truncatePrefix(61);
            assertThat(wal.segments()).hasSize(1);
            assertThat(wal.lastIndex()).isEqualTo(60);
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(wal.lastIndex()).isEqualTo(60);
            assertThat(wal.read(60).payload()).isEqualTo(entry(1, 60, 400).payload());
            assertThat(wal.termAt(60)).isEqualTo(1);
        }
    }

    /** A hold, such as that of a running backup, defers the deletion of the entries from its index onward. */
    @Test
    void shouldRetainHeldEntriesUntilHoldIsClosed() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 60, 400));
            LogHold backup = wal.hold(20);
            LogHold later = wal.hold(40);
            wal.truncatePrefix(50);
            assertThat(wal.firstIndex()).isGreaterThan(1).isLessThanOrEqualTo(20);
            assertThat(backup.retainedBytes()).isGreaterThan(later.retainedBytes());
            assertThat(later.retainedBytes()).isPositive();
            later.close();
            assertThat(wal.firstIndex()).isLessThanOrEqualTo(20);
            backup.close();
            assertThat(wal.firstIndex()).isGreaterThan(20).isLessThanOrEqualTo(50);
            assertThat(wal.lastIndex()).isEqualTo(60);
        }
    }

    @Test
    void shouldKeepNewLogWhenHoldFromBeforeResetIsClosed() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 60, 400));
            LogHold backup = wal.hold(1);
            wal.truncatePrefix(50);
            wal.reset(20);
            appendOneByOne(wal, entries(2, 20, 60, 400));
            backup.close();
            assertThat(wal.firstIndex()).isEqualTo(20);
        }
    }

    @Test
    void shouldStartOverAtTheGivenIndexAfterAReset() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 30, 400));
            wal.reset(1000);
            assertThat(wal.firstIndex()).isEqualTo(1000);
            assertThat(wal.lastIndex()).isEqualTo(999);
            assertThat(wal.read(30)).isNull();
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(wal.lastIndex()).isEqualTo(999);
            wal.append(entries(7, 1000, 1002, 40));
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(described(readAll(wal))).isEqualTo(described(entries(7, 1000, 1002, 40)));
        }
    }

    @Test
    void shouldStartOverWhenThePrefixGoesBeyondTheEnd() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            wal.append(entries(1, 1, 5, 40));
            wal.truncatePrefix(100);
            assertThat(wal.append(entries(2, 100, 101, 40))).isEqualTo(101);
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(wal.firstIndex()).isEqualTo(100);
        }
    }

    /** The spare is the preallocated file that becomes the next segment. */
    @Test
    void shouldUseSpareSegmentAndDeleteItOnClose() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            wal.append(entries(1, 1, 1, 3000));
            assertThat(directory.resolve("next.spare")).hasSize(WalFixture.SEGMENT_BYTES);
            wal.append(entries(1, 2, 2, 1000));
            assertThat(directory.resolve("next.spare")).doesNotExist();
            assertThat(wal.segments().get(1).file()).hasSize(WalFixture.SEGMENT_BYTES);
            wal.append(entries(1, 3, 3, 2000));
        }
        assertThat(directory.resolve("next.spare")).doesNotExist();
    }

    @Test
    void shouldWorkDespiteSpareFilesThatACrashLeftBehind() throws IOException {
        Files.writeString(directory.resolve("next.spare"), "half a spare");
        Files.writeString(directory.resolve("unnamed.spare"), "half a segment");
        try (Wal wal = fixture().open().wal()) {
            wal.append(entries(1, 1, 20, 400));
        }
        try (Wal wal = fixture().open().wal()) {
            assertThat(described(readAll(wal))).isEqualTo(described(entries(1, 1, 20, 400)));
        }
    }

    @Test
    void shouldBeginANewSegmentInANewEpochAndRefuseAnOlderOne() throws IOException {
        WalOptions second = new WalOptions(WalFixture.SEGMENT_BYTES, WalFixture.CLUSTER, 2);
        try (Wal wal = fixture().open().wal()) {
            wal.append(entries(1, 1, 2, 40));
        }
        try (Wal wal = fixture().open(second).wal()) {
            wal.append(entries(1, 3, 4, 40));
            assertThat(wal.segments()).extracting(SegmentInfo::epoch).containsExactly(1L, 2L);
        }
        assertThatThrownBy(() -> fixture().open())
                .isInstanceOf(WalCorruptException.class)
                .hasMessageContaining("epoch 2");
    }

    @Test
    void shouldRefuseTheLogOfAnotherCluster() throws IOException {
        fixture().open().wal().close();
        WalOptions foreign = new WalOptions(WalFixture.SEGMENT_BYTES, new UUID(1, 2), 1);
        assertThatThrownBy(() -> fixture().open(foreign))
                .isInstanceOf(WalCorruptException.class)
                .hasMessageContaining(WalFixture.CLUSTER.toString());
    }

    @Test
    void shouldScanWithMemoryForOneSegmentAtATime() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 60, 400));
        }
        List<Long> visited = new ArrayList<>();
        try (OpenSegments files = OpenSegments.open(disk, directory, SegmentRange.ALL)) {
            new WalScanner(disk, directory).scanSegments(files, new WalRecordVisitor() {
                @Override
                public void segment(Path file, SegmentHeader header) {
                    visited.add(header.sequence());
                    assertThat(files.live())
                            .allMatch(segment -> segment.window().heldBytes() == 0);
                }

                @Override
                public void record(RecordHeader header, Path file, long offset, ByteBuffer record) {}
            });
        }
        assertThat(visited).hasSizeGreaterThan(5);
    }

    @Test
    void shouldReportAnEntryAsDurableOnlyOnceItIsAppended() throws Exception {
        try (Wal wal = fixture().open().wal()) {
            FutureTask<Boolean> waiter = new FutureTask<>(() -> wal.awaitDurable(2, Duration.ofHours(1)));
            new Thread(waiter).start();
            wal.append(entries(1, 1, 1, 10));
            assertThat(wal.awaitDurable(2, Duration.ofMillis(1))).isFalse();

            wal.append(entries(1, 2, 2, 10));

            assertThat(waiter.get()).isTrue();
        }
    }

    @Test
    @Timeout(30)
    void shouldStopWaitingForAnEntryWhenTheLogIsClosed() throws Exception {
        Wal wal = fixture().open().wal();
        FutureTask<Boolean> waiter = new FutureTask<>(() -> wal.awaitDurable(1, Duration.ofSeconds(60)));
        Thread thread = new Thread(waiter);
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        wal.close();

        assertThat(waiter.get()).isFalse();
    }

    @Test
    void shouldFreeTheDiskSpaceThatItReportsAsDeletable() throws IOException {
        try (Wal wal = fixture().open().wal()) {
            for (long index = 1; index <= 10; index++) {
                wal.append(entries(1, index, index, 1000));
            }
            long size = wal.sizeBytes();
            long deletable = wal.deletableBytes();
            assertThat(size).isEqualTo(segmentBytesOnDisk());

            wal.truncatePrefix(10);

            assertThat(deletable).isPositive().isEqualTo(size - segmentBytesOnDisk());
        }
    }

    private long segmentBytesOnDisk() throws IOException {
        return disk.list(directory).stream()
                .filter(file -> file.toString().endsWith(SegmentName.SUFFIX))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    @Test
    void shouldRejectCallsAfterClose() throws IOException {
        Wal wal = fixture().open().wal();
        wal.append(entries(1, 1, 1, 10));
        wal.close();
        assertThatThrownBy(() -> wal.append(entries(1, 2, 2, 10))).isInstanceOf(WalClosedException.class);
        assertThatThrownBy(() -> wal.read(1)).isInstanceOf(WalClosedException.class);
        wal.close();
    }

    /**
     * The WAL keeps working after its files are deleted, because the open files may be the last copy. The test
     * truncates the suffix as a new leader would, appends entries, and truncates the prefix as a snapshot would.
     */
    @ParameterizedTest
    @ValueSource(longs = {34, 33, 15})
    void shouldKeepWorkingAndDetectDeletedFiles(long kept) throws IOException {
        try (Wal wal = fixture().open().wal()) {
            appendOneByOne(wal, entries(1, 1, 34, 500));
            assertThat(wal.isPresentOnDisk()).isTrue();
            assertThat(disk.list(directory)).contains(directory.resolve("next.spare"));
            for (Path file : disk.list(directory)) {
                disk.delete(file);
            }
            assertThat(wal.isPresentOnDisk()).isFalse();

            wal.truncateSuffix(kept);
            appendOneByOne(wal, entries(2, kept + 1, 50, 500));

            List<WalEntry> expected = new ArrayList<>(entries(1, 1, kept, 500));
            expected.addAll(entries(2, kept + 1, 50, 500));
            assertThat(described(readAll(wal))).isEqualTo(described(expected));
            assertThat(wal.isPresentOnDisk())
                    .as("the deletion is still detected after new segments are created")
                    .isFalse();
            wal.truncatePrefix(20);
            assertThat(wal.firstIndex()).isGreaterThan(1);
        }
    }
}

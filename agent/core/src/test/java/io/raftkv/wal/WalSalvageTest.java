package io.raftkv.wal;

import static io.raftkv.wal.SmallLog.DIRECTORY;
import static io.raftkv.wal.WalFixture.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.SimulatedDisk;
import io.raftkv.util.InvariantViolation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that verification finds every defect, and that a salvage keeps exactly the entries that can be trusted. A
 * salvage copies the intact entries after a snapshot's index into a new WAL.
 */
final class WalSalvageTest {
    private static final Path TARGET = Path.of("/salvaged");
    private static final long WRONG_TERM = 7;

    private final SmallLog log = new SmallLog();
    private final Map<Path, byte[]> files = log.files();

    WalSalvageTest() throws IOException {}

    @Test
    void shouldSalvageAnIntactLogAfterAnySnapshot() throws IOException {
        for (int snapshot = 0; snapshot <= log.entries().size(); snapshot++) {
            assertSalvages(files, snapshot, log.entries().size());
        }
    }

    @Test
    void shouldSalvageUpToTheFirstDefectAfterTheSnapshot() throws IOException {
        for (SmallLog.Record damaged : log.records()) {
            int index = (int) damaged.entry().index();
            for (int snapshot = 0; snapshot < index; snapshot++) {
                assertSalvages(corrupt(log.files(), damaged), snapshot, index - 1);
            }
        }
    }

    @Test
    void shouldIgnoreADefectInASegmentThatTheSnapshotCovers() throws IOException {
        for (SmallLog.Record damaged : log.records()) {
            int endOfSegment = lastIndexIn(damaged.file());
            assertSalvages(
                    corrupt(log.files(), damaged), endOfSegment, log.entries().size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotSalvageEntriesBeyondAMissingOrUnreadableSegment(boolean unreadable) throws IOException {
        Path second = log.segments().get(1);
        files.compute(second, (file, content) -> unreadable ? new byte[content.length] : null);

        assertSalvages(files, 0, lastIndexIn(log.segments().get(0)));
        assertSalvages(files, lastIndexIn(second), log.entries().size());
    }

    @Test
    void shouldSalvageNothingFromAnotherHistoryOrCluster() throws IOException {
        SimulatedDisk disk = SmallLog.diskOf(files);

        for (WalEntry snapshot : log.entries()) {
            WalSalvager salvage = WalSalvager.after(disk, DIRECTORY, CLUSTER, snapshot.index(), snapshot.term() + 1);
            assertThat(salvage.lastIndex()).isEqualTo(snapshot.index());
        }
        assertThat(WalSalvager.after(disk, DIRECTORY, new UUID(0, 1), 0, 0).lastIndex())
                .isZero();
    }

    @Test
    void shouldFindNoDefectInAnIntactLog() throws IOException {
        assertThat(verify(Optional.of(CLUSTER))).isEmpty();
        assertThat(verify(Optional.empty())).isEmpty();
    }

    @Test
    void shouldLocateADefectInEachSegment() throws IOException {
        List<SmallLog.Record> damaged =
                Stream.of(2, 12, 17).map(index -> log.records().get(index - 1)).toList();
        damaged.forEach(record -> corrupt(files, record));

        assertThat(verify(Optional.empty()))
                .map(WalVerdict.Damaged.class::cast)
                .map(defect -> defect.file() + "@" + defect.offsetBytes())
                .isEqualTo(damaged.stream()
                        .map(record -> record.file() + "@" + record.offset())
                        .toList());
    }

    @Test
    void shouldDistinguishATornTailFromADefect() throws IOException {
        corrupt(files, log.records().get(log.records().size() - 1));

        assertThat(verify(Optional.empty()))
                .singleElement()
                .matches(WalVerdict::usable)
                .isInstanceOf(WalVerdict.TornTail.class);
    }

    @Test
    void shouldReportAMissingSegmentOnce() throws IOException {
        files.remove(log.segments().get(1));

        assertThat(verify(Optional.empty())).singleElement().isInstanceOf(WalVerdict.NotContiguous.class);
    }

    @Test
    void shouldReportASegmentThatHasLostItsLastRecords() throws IOException {
        SmallLog.Record lost = log.records().get(3);
        files.put(lost.file(), Arrays.copyOf(files.get(lost.file()), (int) lost.offset()));

        assertThat(verify(Optional.empty())).singleElement().matches(verdict -> !verdict.usable());
    }

    @Test
    void shouldReportEverySegmentOfAnotherCluster() throws IOException {
        assertThat(verify(Optional.of(new UUID(0, 1))))
                .map(verdict -> ((WalVerdict.ForeignCluster) verdict).file())
                .isEqualTo(log.segments());
    }

    @Test
    void shouldRefuseToExportARangeThatTheLogDoesNotContain() throws IOException {
        int firstKept = lastIndexIn(log.segments().get(0)) + 1;
        int last = log.entries().size();
        files.remove(log.segments().get(0));

        assertThat(export(firstKept - 1, termAt(firstKept - 1), last).lastIndex())
                .isEqualTo(last);
        assertThatThrownBy(() -> export(firstKept - 2, termAt(firstKept - 2), last))
                .isInstanceOf(WalGapException.class)
                .hasMessageContaining("entry " + (firstKept - 1));
        assertThatThrownBy(() -> export(firstKept, termAt(firstKept), last + 1)).isInstanceOf(WalGapException.class);
        assertThatThrownBy(() -> export(firstKept - 1, WRONG_TERM, last)).isInstanceOf(WalGapException.class);
        assertThatThrownBy(() -> export(firstKept, WRONG_TERM, last)).isInstanceOf(WalGapException.class);
    }

    @Test
    void shouldContinueABackupOnlyFromAnEntryWithTheSameTerm() throws IOException {
        WalExporter exporter = new WalExporter(SmallLog.diskOf(files), DIRECTORY, CLUSTER);

        for (WalEntry entry : log.entries()) {
            assertThat(exporter.requireEntry(entry.index(), entry.term()))
                    .as("epoch")
                    .isOne();
            assertThatThrownBy(() -> exporter.requireEntry(entry.index(), entry.term() + 1))
                    .isInstanceOf(WalGapException.class)
                    .hasMessageContaining("term " + entry.term());
        }
        assertThatThrownBy(() -> exporter.requireEntry(log.entries().size() + 1, 3))
                .isInstanceOf(WalGapException.class);
    }

    @Test
    void shouldCopyRecordsOfAnySize() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(0);
        List<WalEntry> entries = new ArrayList<>(WalFixture.entries(1, 1, 5, 100_000));
        entries.add(WalFixture.entry(1, 6, 1 << 20));
        entries.add(WalFixture.entry(1, 7, 0));
        try (Wal wal = new WalFixture(disk, DIRECTORY).open().wal()) {
            wal.append(entries);
        }

        WalFixture.requireSame(
                "the copy", copy(disk, WalSalvager.after(disk, DIRECTORY, CLUSTER, 0, 0), 8 << 20), entries);
    }

    @Test
    void shouldFailIfTheCopyCannotBeReadBack() throws IOException {
        SimulatedDisk storage = SmallLog.diskOf(files);
        MonitoredDisk disk = new MonitoredDisk(storage);
        WalSalvager salvage = WalSalvager.after(disk, DIRECTORY, CLUSTER, 0, 0);
        disk.createDirectories(TARGET);
        disk.beforeOpenForReading(file -> {
            if (file.startsWith(TARGET)) {
                storage.place(file, new byte[0]);
            }
        });

        assertThatThrownBy(() -> salvage.copyTo(TARGET, WalFixture.SEGMENT_BYTES))
                .isInstanceOf(InvariantViolation.class);
    }

    /** Asserts that the entries after the snapshot, up to {@code last}, are copied and survive a power failure. */
    private void assertSalvages(Map<Path, byte[]> segments, int snapshot, int last) throws IOException {
        String description = "after " + snapshot + " up to " + last;
        List<WalEntry> expected = log.entries().subList(snapshot, last);
        SimulatedDisk disk = SmallLog.diskOf(segments);

        WalSalvager salvage = WalSalvager.after(disk, DIRECTORY, CLUSTER, snapshot, termAt(snapshot));

        assertThat(salvage.lastIndex()).as(description).isEqualTo(last);
        assertThat(salvage.lastTerm()).as(description).isEqualTo(termAt(last));
        assertThat(salvage.lastStampMillis())
                .as(description)
                .isGreaterThanOrEqualTo(
                        expected.stream().mapToLong(WalEntry::stampMillis).max().orElse(0));
        WalFixture.requireSame(description, copy(disk, salvage, WalFixture.SEGMENT_BYTES), expected);
    }

    private static List<WalEntry> copy(SimulatedDisk disk, WalSalvager salvage, long segmentBytes) throws IOException {
        disk.createDirectories(TARGET);
        disk.syncDirectory(TARGET.getParent());
        salvage.copyTo(TARGET, segmentBytes);
        disk.crash(SimulatedDisk.Survival.NOTHING);
        for (Path segment : disk.list(TARGET)) {
            assertThat(disk.content(segment).length).isLessThanOrEqualTo((int) segmentBytes + RecordHeader.SIZE_BYTES);
        }
        try (Wal wal = new WalFixture(disk, TARGET).open().wal()) {
            return WalFixture.readAll(wal);
        }
    }

    private ExportedLog export(long afterIndex, long afterTerm, long lastIndex) throws IOException {
        SimulatedDisk disk = SmallLog.diskOf(files);
        disk.createDirectories(TARGET);
        try (FileSegmentSink sink = new FileSegmentSink(disk, TARGET)) {
            return new WalExporter(disk, DIRECTORY, CLUSTER)
                    .export(afterIndex, afterTerm, lastIndex, WalFixture.SEGMENT_BYTES, sink);
        }
    }

    private List<WalVerdict> verify(Optional<UUID> cluster) throws IOException {
        return WalVerifier.verify(SmallLog.diskOf(files), DIRECTORY, cluster);
    }

    private static Map<Path, byte[]> corrupt(Map<Path, byte[]> segments, SmallLog.Record record) {
        segments.get(record.file())[(int) record.offset() + RecordHeader.SIZE_BYTES] ^= 1;
        return segments;
    }

    private int lastIndexIn(Path segment) {
        return log.records().stream()
                .filter(record -> record.file().equals(segment))
                .mapToInt(record -> (int) record.entry().index())
                .max()
                .orElseThrow();
    }

    private long termAt(int index) {
        return index == 0 ? 0 : log.entries().get(index - 1).term();
    }
}

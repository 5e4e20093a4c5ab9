package io.raftkv.wal;

import static io.raftkv.wal.SmallLog.DIRECTORY;
import static io.raftkv.wal.WalFixture.CLUSTER;
import static io.raftkv.wal.WalFixture.SEGMENT_BYTES;
import static io.raftkv.wal.WalFixture.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the logs that backups and restores write. */
final class WalConcatenatorTest {
    private static final Path TARGET = Path.of("/target");

    private final MonitoredDisk disk = new MonitoredDisk(new SimulatedDisk(0));
    private final List<WalEntry> entries = new ArrayList<>(entries(1, 1, 5, 960));

    WalConcatenatorTest() throws IOException {
        entries.add(WalFixture.configuration(2, 6, "node1:7000"));
        disk.createDirectories(TARGET);
        WalFixture source = new WalFixture(disk, DIRECTORY);
        try (Wal wal = source.open().wal()) {
            wal.append(entries.subList(0, 5));
        }
        try (Wal wal = source.open(new WalOptions(SEGMENT_BYTES, CLUSTER, 2)).wal()) {
            wal.append(entries.subList(5, 6));
        }
    }

    @Test
    void shouldFillEachSegmentAndPreserveEpochs() throws IOException {
        ExportedLog exported = concatenate(CLUSTER, 3, 6);

        assertThat(exported).isEqualTo(new ExportedLog(6, 2, entries.get(4).stampMillis(), 2));
        assertThat(new WalScanner(disk, TARGET).run().segments())
                .extracting(SegmentInfo::firstIndex, SegmentInfo::epoch)
                .containsExactly(tuple(1L, 1L), tuple(3L, 1L), tuple(5L, 1L), tuple(6L, 2L));
        WalFixture.requireSame("the copy", copiedEntries(CLUSTER), entries);
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    void shouldNotCopyTheMembershipIntoAnotherCluster() throws IOException {
        UUID other = new UUID(0, 1);

        concatenate(other, 6);

        entries.set(5, new WalEntry(2, 6, WalEntryType.NO_OP, 0, new byte[0]));
        WalFixture.requireSame("the copy", copiedEntries(other), entries);
    }

    @Test
    void shouldMakeTheLossOfTheLastSegmentDetectable() throws IOException {
        concatenate(CLUSTER, 6);
        List<Path> segments = disk.list(TARGET);

        disk.delete(segments.get(segments.size() - 1));

        assertThat(new WalScanner(disk, TARGET).run().verdict()).isInstanceOf(WalVerdict.NotContiguous.class);
    }

    @Test
    void shouldNotNeedALogIfNoEntryFollowsTheSnapshot() throws IOException {
        try (FileSegmentSink sink = new FileSegmentSink(disk, TARGET)) {
            WalExporter exporter = new WalExporter(disk, Path.of("/missing"), CLUSTER);

            assertThat(exporter.export(9, 3, 9, SEGMENT_BYTES, sink)).isEqualTo(new ExportedLog(9, 3, 0, 0));
        }
        assertThat(disk.list(TARGET)).isEmpty();
    }

    /** Copies the source in steps that end at the given indexes, into segments that two data entries fill exactly. */
    private ExportedLog concatenate(UUID cluster, long... lastIndexes) throws IOException {
        long segmentBytes = SegmentHeader.SIZE_BYTES + RecordBuffer.encodedBytes(entries.subList(0, 2));
        try (FileSegmentSink sink = new FileSegmentSink(disk, TARGET)) {
            WalConcatenator concatenator = new WalConcatenator(cluster, 0, 0, segmentBytes, sink);
            for (long lastIndex : lastIndexes) {
                concatenator.append(disk, DIRECTORY, CLUSTER, lastIndex);
            }
            return concatenator.finish();
        }
    }

    private List<WalEntry> copiedEntries(UUID cluster) throws IOException {
        List<WalEntry> copied = new ArrayList<>();
        new WalScanner(disk, TARGET).expecting(cluster).run((entry, file, offset, length) -> copied.add(entry));
        return copied;
    }
}

package io.raftkv.wal;

import static io.raftkv.wal.SmallLog.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests scans of part of a log, and of a log that a running node modifies. */
final class WalScannerTest {
    private final SmallLog log = new SmallLog();
    private final MonitoredDisk disk = new MonitoredDisk(SmallLog.diskOf(log.files()));
    private final WalScanner scanner = new WalScanner(disk, DIRECTORY);

    WalScannerTest() throws IOException {}

    @Test
    void shouldScanOnlyTheSegmentThatContainsARequestedEntry() throws IOException {
        for (SmallLog.Record record : log.records()) {
            WalEntry entry = record.entry();

            WalReport report = scanner.from(entry.index()).upTo(entry.index()).run();

            assertThat(report.segments()).extracting(SegmentInfo::file).containsExactly(record.file());
            assertThat(report.lastIndex()).isEqualTo(entry.index());
            assertThat(report.isEmpty()).isFalse();
        }
    }

    @Test
    void shouldReportALogWithoutEntriesAsEmpty() throws IOException {
        assertThat(new WalScanner(disk, Path.of("/missing")).run().isEmpty()).isTrue();
    }

    @Test
    void shouldListTheSegmentsAgainIfCompactionDeletesOneDuringTheScan() throws IOException {
        List<Path> segments = log.segments();
        disk.beforeOpenForReading(file -> disk.deleteTree(segments.get(0)));

        assertThat(scanner.run().segments()).extracting(SegmentInfo::file).isEqualTo(segments.subList(1, 3));
        assertThat(disk.openFiles()).isZero();
    }

    @Test
    void shouldStopRetryingIfAListedSegmentNeverOpens() {
        disk.beforeOpenForReading(file -> {
            if (file.equals(log.segments().get(0))) {
                throw new NoSuchFileException(file.toString());
            }
        });

        assertThatThrownBy(scanner::run).isInstanceOf(NoSuchFileException.class);
        assertThat(disk.openFiles()).isZero();
    }
}

package io.raftkv.wal;

import static io.raftkv.wal.SmallLog.DIRECTORY;
import static io.raftkv.wal.WalFixture.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.disk.SimulatedDisk;
import io.raftkv.wal.WalVerdict.Damaged;
import io.raftkv.wal.WalVerdict.Fault;
import io.raftkv.wal.WalVerdict.ForeignCluster;
import io.raftkv.wal.WalVerdict.NotContiguous;
import io.raftkv.wal.WalVerdict.TornTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that recovery and verification locate a defect at the same file and offset, and close their files. The offsets
 * are those of {@code agent/docs/formats/wal.md}. Most tests replace the third segment, which follows entry 16 of
 * term 2.
 */
final class WalDiagnosisTest {
    private static final SegmentHeader THIRD = new SegmentHeader(false, CLUSTER, 1, 3, 17, 2);

    private final SmallLog log = new SmallLog();
    private final Map<Path, byte[]> files = log.files();
    private final Path second = log.segments().get(1);
    private final Path third = log.lastSegment();

    WalDiagnosisTest() throws IOException {}

    @ParameterizedTest
    @CsvSource({
        // epoch, sequence, first index, offset, detail
        "1, 4, 17, 40, segment 3",
        "0, 3, 17, 32, epoch 0",
        "1, 3,  9, 48, entry 9"
    })
    void shouldLocateAHeaderThatDoesNotContinueTheLog(
            long epoch, long sequence, long firstIndex, long offset, String detail) throws IOException {
        Path file = replaceThird(new SegmentHeader(false, CLUSTER, epoch, sequence, firstIndex, 2));

        assertDefect(NotContiguous.class, file, offset, detail);
    }

    @Test
    void shouldLocateASegmentOfAnotherCluster() throws IOException {
        UUID other = new UUID(0, 1);
        replaceThird(new SegmentHeader(false, other, 1, 3, 17, 2));

        assertDefect(ForeignCluster.class, third, 16, other.toString());
        assertThat(salvagedIndex()).isEqualTo(16);
    }

    @Test
    void shouldLocateACorruptHeader() throws IOException {
        files.get(third)[20] ^= 1;

        assertDefect(Damaged.class, third, 76, "checksum");
    }

    @ParameterizedTest
    @CsvSource({"0000000003-0000000000000000018.wal, 40, 0000000003-0000000000000000017.wal", "copy.wal, 0, name"})
    void shouldLocateARenamedSegment(String name, long offset, String detail) throws IOException {
        files.put(DIRECTORY.resolve(name), files.remove(third));

        assertDefect(NotContiguous.class, DIRECTORY.resolve(name), offset, detail);
        assertThat(salvagedIndex()).isEqualTo(16);
    }

    @Test
    void shouldLocateASuccessorFromAnotherHistory() throws IOException {
        replaceThird(new SegmentHeader(false, CLUSTER, 1, 3, 17, 1));

        assertDefect(NotContiguous.class, second, log.endOffset(second), "term 1");
    }

    @Test
    void shouldNameTheFirstEntryOfAGap() throws IOException {
        replaceThird(new SegmentHeader(false, CLUSTER, 1, 3, 20, 2));

        assertDefect(Damaged.class, second, log.endOffset(second), "entry 17");
    }

    @Test
    void shouldNameTheFirstEntryOfAMissingLastSegment() throws IOException {
        files.remove(third);

        assertDefect(NotContiguous.class, second, log.endOffset(second), "entry 17");
    }

    @Test
    void shouldNameACorruptEntry() throws IOException {
        files.get(third)[80] ^= 1;

        assertDefect(Damaged.class, third, 80, "entry 17");
    }

    @ParameterizedTest
    @CsvSource({"2, 18", "2, 16", "1, 17"})
    void shouldLocateAnIntactRecordThatIsOutOfSequence(long term, long index) throws IOException {
        files.put(third, thirdSegmentWith(WalFixture.entry(term, index, 0)).array());

        assertDefect(Damaged.class, third, 80, "entry " + index + " of term " + term);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"type 0, 36, 0", "type 4, 36, 4", "reserved, 39, 1", "timestamp, 24, -1", "batch position, 35, 17"})
    void shouldEndTheScanAtAnInvalidFieldWithACorrectChecksum(String field, int position, byte value)
            throws IOException {
        ByteBuffer segment = thirdSegmentWith(WalFixture.entry(2, 17, 0));
        files.put(third, segment.array());
        assertThat(new WalScanner(disk(), DIRECTORY).run().lastIndex()).isEqualTo(17);
        int checksum = segment.getInt(80);
        assertThat(RecordHeader.checksum(THIRD.seed(), 80, segment.slice(80, 40)))
                .isEqualTo(checksum);

        segment.put(80 + position, value);
        segment.putInt(80, RecordHeader.checksum(THIRD.seed(), 80, segment.slice(80, 40)));
        files.put(third, segment.array());

        assertThat(new WalScanner(disk(), DIRECTORY).run().lastIndex())
                .as(field)
                .isEqualTo(16);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 100_000})
    void shouldReportAndZeroExactlyTheTornBytes(int tornBytes) throws IOException {
        int end = (int) log.endOffset(third);
        byte[] repaired = Arrays.copyOf(files.get(third), end + tornBytes + 64);
        byte[] torn = repaired.clone();
        Arrays.fill(torn, end, end + tornBytes, (byte) -1);
        files.put(third, torn);
        SimulatedDisk disk = SmallLog.diskOf(files);

        assertThat(verify(new MonitoredDisk(disk))).containsExactly(new TornTail(third, end, tornBytes));
        RecoveredWal recovered = SmallLog.open(disk);
        recovered.wal().close();
        assertThat(recovered.tornBytes()).isEqualTo(tornBytes);
        assertThat(disk.content(third)).isEqualTo(repaired);
    }

    @Test
    void shouldIgnoreOtherFilesAndSegmentsFromBeforeAReset() throws IOException {
        replaceThird(new SegmentHeader(true, CLUSTER, 1, 3, 100, 0));
        files.put(second, new byte[0]);
        files.put(DIRECTORY.resolve("next.spare"), new byte[0]);

        assertThat(verify(disk())).isEmpty();
    }

    /** Recovery must not report an I/O error as corruption, whereas verification continues with the other files. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportAnUnreadableSegment(boolean headerIsReadable) throws IOException {
        IOException failure = new IOException("Input/output error");
        MonitoredDisk recovered = failingReads(headerIsReadable, failure);

        assertThatThrownBy(() -> new WalFixture(recovered, DIRECTORY).open()).isSameAs(failure);
        assertThat(recovered.openFiles()).isZero();
        assertThat(verify(failingReads(headerIsReadable, failure)))
                .singleElement()
                .extracting(WalVerdict::describe)
                .asString()
                .contains(second.toString(), failure.getMessage());
    }

    /** Returns a disk that fails to read the second segment. All headers are read before any records. */
    private MonitoredDisk failingReads(boolean headerIsReadable, IOException failure) throws IOException {
        MonitoredDisk disk = disk();
        boolean[] firstSegmentWasRead = {false};
        disk.beforeRead(file -> {
            firstSegmentWasRead[0] |= file.equals(log.segments().get(0));
            if (file.equals(second) && (firstSegmentWasRead[0] || !headerIsReadable)) {
                throw failure;
            }
        });
        return disk;
    }

    private void assertDefect(Class<? extends Fault> kind, Path file, long offset, String detail) throws IOException {
        MonitoredDisk disk = disk();
        List<WalVerdict> verdicts = verify(disk);

        assertThat(verdicts).singleElement().isInstanceOf(kind);
        Fault fault = (Fault) verdicts.get(0);
        assertThat(fault.file()).isEqualTo(file);
        assertThat(fault.offsetBytes()).isEqualTo(offset);
        assertThat(fault.reason()).contains(detail);
        assertThatThrownBy(() -> new WalFixture(disk, DIRECTORY).open())
                .isInstanceOf(WalCorruptException.class)
                .hasMessage(fault.describe());
        assertThat(disk.openFiles()).isZero();
    }

    /** Replaces the third segment with a segment that has no records, and returns its path. */
    private Path replaceThird(SegmentHeader header) {
        Path file = DIRECTORY.resolve(SegmentName.of(header).toString());
        files.remove(third);
        files.put(file, header.encode().array());
        return file;
    }

    private static ByteBuffer thirdSegmentWith(WalEntry emptyEntry) {
        ByteBuffer segment = ByteBuffer.allocate(SegmentHeader.SIZE_BYTES + RecordHeader.SIZE_BYTES)
                .put(THIRD.encode());
        RecordHeader.encode(segment, THIRD.seed(), SegmentHeader.SIZE_BYTES, emptyEntry, 0);
        return segment;
    }

    private long salvagedIndex() throws IOException {
        return WalSalvager.after(disk(), DIRECTORY, CLUSTER, 0, 0).lastIndex();
    }

    private MonitoredDisk disk() throws IOException {
        return new MonitoredDisk(SmallLog.diskOf(files));
    }

    private static List<WalVerdict> verify(MonitoredDisk disk) throws IOException {
        return WalVerifier.verify(disk, DIRECTORY, Optional.of(CLUSTER));
    }
}

package io.raftkv.wal;

import static io.raftkv.wal.WalFixture.readAll;
import static io.raftkv.wal.WalFixture.requireSame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests recovery from a corrupted WAL. Each corruption has exactly one correct outcome. Recovery returns all entries if
 * no entry is affected. It returns the entries before the corruption if no later synced batch exists. Otherwise it
 * fails with the file name and offset, and leaves all files unchanged.
 */
class WalCorruptionTest {
    private static final long SEED = Long.getLong("wal.corruption.seed", 20_250_109);

    private static final int STEP = Integer.getInteger("wal.corruption.step", 3);
    private static final int RANGES = Integer.getInteger("wal.corruption.ranges", 1500);

    private final SmallLog log = newLog();

    private static SmallLog newLog() {
        try {
            return new SmallLog();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** A corruption of a segment's bytes {@code from} to {@code to}, which are either modified or truncated. */
    private record Damage(Path file, long from, long to, boolean truncated, byte[] damaged) {}

    @Test
    void shouldHandleTruncationAtAnyOffset() throws IOException {
        for (Path segment : log.segments()) {
            byte[] content = log.content(segment);
            for (int length = 0; length < content.length; length += step(segment, length)) {
                assertOutcome(new Damage(segment, length, content.length, true, Arrays.copyOf(content, length)));
            }
        }
    }

    @Test
    void shouldHandleBitFlipAtAnyOffset() throws IOException {
        for (Path segment : log.segments()) {
            for (int at = 0; at < log.content(segment).length; at += step(segment, at)) {
                byte[] content = log.content(segment);
                content[at] ^= (byte) (1 << at % 8);
                assertOutcome(new Damage(segment, at, at + 1, false, content));
            }
        }
    }

    /**
     * Returns the distance to the next offset to corrupt. The default step of 3 reaches every position in a record
     * header across the written records. The zeros after the records are sampled more sparsely.
     */
    private int step(Path segment, int at) {
        return at < log.endOffset(segment) + RecordHeader.SIZE_BYTES + 8 ? STEP : 37;
    }

    @Test
    void shouldHandleZeroedAndGarbageRanges() throws IOException {
        System.out.println("wal corruption seed=" + SEED);
        Random random = new Random(SEED);
        for (int round = 0; round < RANGES; round++) {
            Path segment = log.segments().get(random.nextInt(log.segments().size()));
            byte[] original = log.content(segment);
            byte[] content = original.clone();
            int from = random.nextInt(content.length);
            int to = Math.min(content.length, from + 1 + random.nextInt(random.nextBoolean() ? 64 : 3000));
            if (random.nextBoolean()) {
                Arrays.fill(content, from, to, (byte) 0);
            } else {
                for (int at = from; at < to; at++) {
                    content[at] = (byte) random.nextInt();
                }
            }
            int first = Arrays.mismatch(original, content);
            if (first >= 0) {
                assertOutcome(new Damage(segment, first, lastMismatch(original, content) + 1, false, content));
            }
        }
    }

    private static int lastMismatch(byte[] original, byte[] content) {
        int at = content.length - 1;
        while (original[at] == content[at]) {
            at--;
        }
        return at;
    }

    @Test
    void shouldRefuseWhenAnySegmentButTheFirstIsMissing() throws IOException {
        for (Path missing : log.segments().subList(1, 3)) {
            Map<Path, byte[]> files = log.files();
            files.remove(missing);
            assertRejected(files, "missing " + missing);
        }
    }

    /**
     * Only a segment's closing record, the seal, shows that it had a successor. Recovery must therefore write a seal
     * that a crash has prevented.
     */
    @Test
    void shouldDetectALostLastSegmentAfterRecoveringFromACrashDuringItsCreation() throws IOException {
        Map<Path, byte[]> files = log.files();
        Path unsealed = log.segments().get(1);
        files.put(unsealed, Arrays.copyOf(log.content(unsealed), (int) log.endOffset(unsealed)));
        SimulatedDisk disk = SmallLog.diskOf(files);
        SmallLog.open(disk).wal().close();
        disk.crash(SimulatedDisk.Survival.NOTHING);

        disk.delete(log.lastSegment());

        assertThatThrownBy(() -> SmallLog.open(disk)).isInstanceOf(WalCorruptException.class);
    }

    @Test
    void shouldDetectALostLastSegmentAfterAPowerFailure() throws IOException {
        SimulatedDisk disk = SmallLog.diskOf(Map.of());
        Wal wal = SmallLog.open(disk).wal();
        wal.append(WalFixture.entries(1, 1, 2, 100));
        assertThat(wal.endSegment()).isEqualTo(2);
        wal.append(WalFixture.entries(1, 3, 3, 100));
        Path last = wal.segments().get(1).file();
        disk.crash(SimulatedDisk.Survival.NOTHING);

        disk.delete(last);

        assertThatThrownBy(() -> SmallLog.open(disk)).isInstanceOf(WalCorruptException.class);
    }

    /**
     * The scanner only reports the first index. The node's startup detects a gap by comparing that index with the
     * snapshot's index.
     */
    @Test
    void shouldReportFirstIndexWhenFirstSegmentIsMissing() throws IOException {
        Map<Path, byte[]> files = log.files();
        files.remove(log.segments().get(0));
        WalReport report = new WalScanner(SmallLog.diskOf(files), SmallLog.DIRECTORY).run();
        assertThat(report.firstIndex()).isEqualTo(10);
        assertThat(report.termBefore()).isEqualTo(1);
    }

    @Test
    void shouldRefuseSwappedSegments() throws IOException {
        List<Path> segments = log.segments();
        for (int one = 0; one < 3; one++) {
            for (int other = one + 1; other < 3; other++) {
                Map<Path, byte[]> files = log.files();
                files.put(segments.get(one), log.content(segments.get(other)));
                files.put(segments.get(other), log.content(segments.get(one)));
                assertRejected(files, "swapped " + one + " and " + other);
            }
        }
    }

    @Test
    void shouldRejectDuplicateOrMisnamedSegment() throws IOException {
        Map<Path, byte[]> duplicated = log.files();
        duplicated.put(
                SmallLog.DIRECTORY.resolve("0000000004-0000000000000000025.wal"), log.content(log.lastSegment()));
        assertRejected(duplicated, "duplicate segment");
        Map<Path, byte[]> misnamed = log.files();
        misnamed.put(SmallLog.DIRECTORY.resolve("old.wal"), log.content(log.lastSegment()));
        assertRejected(misnamed, "invalid segment name");
    }

    @Test
    void shouldRefuseASegmentOfAnotherCluster() throws IOException {
        SegmentHeader foreign = new SegmentHeader(false, new UUID(1, 2), 1, 4, 25, 3);
        Map<Path, byte[]> files = log.files();
        files.put(
                SmallLog.DIRECTORY.resolve(SegmentName.of(foreign).toString()),
                foreign.encode().array());
        assertRejected(files, "segment of another cluster");
    }

    @Test
    void shouldNotAcceptRecordCopiedFromAnotherSegmentOrOffset() throws IOException {
        SmallLog.Record last = log.records().get(log.records().size() - 1);
        byte[] content = log.content(log.lastSegment());
        byte[] record = Arrays.copyOfRange(content, (int) last.offset(), (int) (last.offset() + last.length()));
        int end = (int) log.endOffset(log.lastSegment());
        System.arraycopy(record, 0, content, end, record.length);
        assertOutcome(new Damage(log.lastSegment(), end, end + record.length, false, content));
        byte[] other = log.content(log.segments().get(1));
        byte[] second = log.content(log.lastSegment());
        System.arraycopy(other, end, second, end, 600);
        assertOutcome(new Damage(log.lastSegment(), end, end + 600, false, second));
    }

    /** Applies the corruption and asserts that opening the WAL has the one correct outcome. */
    private void assertOutcome(Damage damage) throws IOException {
        Map<Path, byte[]> files = log.files();
        files.put(damage.file(), damage.damaged());
        String description = damage.file().getFileName() + " bytes " + damage.from() + " to " + damage.to()
                + (damage.truncated() ? " truncated" : " changed");
        if (damage.from() < SegmentHeader.SIZE_BYTES) {
            assertRejected(files, description);
            return;
        }
        Optional<SmallLog.Record> first = log.records().stream()
                .filter(record -> record.file().equals(damage.file())
                        && record.offset() < damage.to()
                        && record.offset() + record.length() > damage.from())
                .findFirst();
        boolean lastSegment = damage.file().equals(log.lastSegment());
        if (first.isPresent()) {
            boolean hasLaterSyncedBatch = !lastSegment
                    || log.records().stream()
                            .anyMatch(record -> record.batch() > first.get().batch()
                                    && record.file().equals(damage.file())
                                    && record.offset() >= damage.to());
            if (hasLaterSyncedBatch) {
                assertRejected(files, description);
            } else {
                assertEntries(files, log.records().indexOf(first.get()), description);
            }
            return;
        }
        // No entry is affected. A corrupt seal is tolerated unless nonzero bytes follow it.
        boolean beyondTheSeal = damage.to() > log.endOffset(damage.file()) + RecordHeader.SIZE_BYTES;
        boolean hitsTheSeal = damage.from() < log.endOffset(damage.file()) + RecordHeader.SIZE_BYTES;
        if (!lastSegment && hitsTheSeal && beyondTheSeal && !damage.truncated() && !isZeroAfterSeal(damage)) {
            assertRejected(files, description);
        } else {
            assertEntries(files, log.records().size(), description);
        }
    }

    private boolean isZeroAfterSeal(Damage damage) {
        byte[] content = damage.damaged();
        long sealEnd = log.endOffset(damage.file()) + RecordHeader.SIZE_BYTES;
        for (long at = sealEnd; at < damage.to(); at++) {
            if (content[(int) at] != 0) {
                return false;
            }
        }
        return true;
    }

    private void assertEntries(Map<Path, byte[]> files, int count, String description) throws IOException {
        SimulatedDisk disk = SmallLog.diskOf(files);
        List<WalEntry> expected = log.entries().subList(0, count);
        WalEntry next = WalFixture.entry(9, count + 1, 100);
        try (Wal wal = SmallLog.open(disk).wal()) {
            requireSame(description, readAll(wal), expected);
            wal.append(List.of(next));
        } catch (WalCorruptException e) {
            fail(description + ": refused, expected " + count + " entries", e);
        }
        RecoveredWal reopened = SmallLog.open(disk);
        try (Wal wal = reopened.wal()) {
            assertThat(reopened.tornBytes())
                    .as(description + ", torn bytes were removed by the first recovery")
                    .isZero();
            assertThat(wal.lastIndex()).as(description + ", after a new append").isEqualTo(count + 1);
            requireSame(description, List.of(wal.read(count + 1)), List.of(next));
        }
    }

    private static void assertRejected(Map<Path, byte[]> files, String description) throws IOException {
        SimulatedDisk disk = SmallLog.diskOf(files);
        try (Wal wal = SmallLog.open(disk).wal()) {
            fail(description + ": opened with entries up to " + wal.lastIndex());
        } catch (WalCorruptException e) {
            assertThat(files).as(description).containsKey(e.file());
            assertThat(e.offsetBytes()).as(description).isBetween(0L, (long) files.get(e.file()).length);
            assertThat(e).hasMessageContaining(e.file().toString()).hasMessageContaining("byte " + e.offsetBytes());
        }
        assertThat(disk.list(SmallLog.DIRECTORY)).containsExactlyElementsOf(files.keySet());
        for (Path file : files.keySet()) {
            assertThat(disk.content(file)).as(description).isEqualTo(files.get(file));
        }
    }
}

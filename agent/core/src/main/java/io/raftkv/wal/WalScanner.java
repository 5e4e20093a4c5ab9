package io.raftkv.wal;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads and validates a directory of WAL segments without modifying it. It is safe on a running node, because all files
 * are opened first and later deletions have no effect. A write in progress looks like a torn tail or corruption, so on
 * a running node use {@link #upTo} with an index that the node has reported as applied.
 *
 * <p>Recovery, the startup rules, {@code raftkvctl} and backups all read the format through this class.
 */
public final class WalScanner {

    private final Disk disk;
    private final Path directory;
    private final Optional<UUID> clusterId;
    private final SegmentRange range;
    private final long from;
    private final long upTo;

    public WalScanner(Disk disk, Path directory) {
        this(disk, directory, Optional.empty(), SegmentRange.ALL, 0, Long.MAX_VALUE);
    }

    private WalScanner(Disk disk, Path directory, Optional<UUID> clusterId, SegmentRange range, long from, long upTo) {
        this.disk = disk;
        this.directory = directory;
        this.clusterId = clusterId;
        this.range = range;
        this.from = from;
        this.upTo = upTo;
    }

    /**
     * Returns a scan that rejects segments from any other cluster. By default, the first segment determines the
     * cluster.
     */
    public WalScanner expecting(UUID expectedClusterId) {
        return new WalScanner(disk, directory, Optional.of(expectedClusterId), range, from, upTo);
    }

    /** Returns a scan that neither visits nor validates entries above an index. */
    public WalScanner upTo(long lastIndex) {
        return new WalScanner(disk, directory, clusterId, range, from, lastIndex);
    }

    /** Returns a scan that skips the records of segments entirely below an index. */
    public WalScanner from(long firstIndex) {
        return new WalScanner(disk, directory, clusterId, range, firstIndex, upTo);
    }

    /** Returns a scan that treats the given segments as the entire log. */
    WalScanner within(SegmentRange segments) {
        return new WalScanner(disk, directory, clusterId, segments, from, upTo);
    }

    public WalReport run() throws IOException {
        return run((entry, file, offset, length) -> {});
    }

    /**
     * Scans the log. Corruption is reported in the verdict and does not throw.
     *
     * @throws IOException if a file cannot be read or the visitor fails
     */
    public WalReport run(WalEntryVisitor visitor) throws IOException {
        WalRecordVisitor copying = new WalRecordVisitor() {
            @Override
            public void segment(Path file, SegmentHeader header) {}

            @Override
            public void record(RecordHeader header, Path file, long offset, ByteBuffer record) throws IOException {
                visitor.entry(entry(header, record), file, offset, header.recordBytes());
            }
        };
        return scanRecords(copying).report();
    }

    WalScanResult scanRecords(WalRecordVisitor visitor) throws IOException {
        try (OpenSegments files = OpenSegments.open(disk, directory, range)) {
            return scanSegments(files, visitor);
        }
    }

    WalScanResult scanSegments(OpenSegments files, WalRecordVisitor visitor) throws IOException {
        Optional<WalVerdict> fault = files.checkSequence(clusterId);
        List<ScannedSegment> scanned = new ArrayList<>();
        if (fault.isEmpty()) {
            for (OpenSegment segment : files.live()) {
                Optional<SegmentHeader> successor = files.successorOf(segment);
                if (successor.isPresent() && successor.get().firstIndex() <= from) {
                    continue;
                }
                visitor.segment(segment.file(), segment.header());
                SegmentScanResult result = scan(segment, visitor);
                segment.window().release();
                scanned.add(new ScannedSegment(
                        segment.file(), segment.header(), segment.window().size(), result));
                fault = checkSegment(segment, result, successor);
                if (fault.isPresent() || result.end() == SegmentEndKind.STOPPED || result.lastIndex() >= upTo) {
                    break;
                }
            }
        }
        return new WalScanResult(scanned, files.obsolete(), report(scanned, fault));
    }

    private SegmentScanResult scan(OpenSegment segment, WalRecordVisitor visitor) throws IOException {
        return new SegmentScanner(segment.window(), segment.header()).run((header, offset, record) -> {
            if (header.index() > upTo) {
                return false;
            }
            visitor.record(header, segment.file(), offset, record);
            return true;
        });
    }

    private Optional<WalVerdict> checkSegment(
            OpenSegment segment, SegmentScanResult result, Optional<SegmentHeader> successor) {
        if (result.end() == SegmentEndKind.STOPPED || result.lastIndex() >= upTo) {
            return Optional.empty();
        }
        if (result.end() == SegmentEndKind.DAMAGED) {
            return Optional.of(new WalVerdict.Damaged(segment.file(), result.endOffset(), result.reason()));
        }
        return successor.isPresent()
                ? checkAgainstSuccessor(successor.get(), segment, result)
                : checkTail(segment, result);
    }

    /**
     * Checks a segment against its successor. Everything except the seal was fsynced before the successor was created,
     * so only the seal may be torn.
     */
    static Optional<WalVerdict> checkAgainstSuccessor(
            SegmentHeader successor, OpenSegment segment, SegmentScanResult result) {
        long missing = successor.firstIndex() - result.lastIndex() - 1;
        if (missing != 0) {
            return Optional.of(new WalVerdict.Damaged(
                    segment.file(),
                    result.endOffset(),
                    String.format(
                            "entry %d is corrupt or missing, but the next segment starts at entry %d",
                            result.lastIndex() + 1, successor.firstIndex())));
        }
        if (successor.termBefore() != result.lastTerm()) {
            return Optional.of(new WalVerdict.NotContiguous(
                    segment.file(),
                    result.endOffset(),
                    String.format(
                            "ends in term %d, but the next segment continues from term %d",
                            result.lastTerm(), successor.termBefore())));
        }
        boolean tornSeal = result.garbageEnd() <= result.endOffset() + RecordHeader.SIZE_BYTES;
        if (result.end() == SegmentEndKind.TORN && !tornSeal) {
            return Optional.of(new WalVerdict.Damaged(
                    segment.file(), result.endOffset(), "there is invalid data before the next segment"));
        }
        return Optional.empty();
    }

    static Optional<WalVerdict> checkTail(OpenSegment segment, SegmentScanResult result) {
        return switch (result.end()) {
            case SEALED ->
                Optional.of(new WalVerdict.NotContiguous(
                        segment.file(),
                        result.endOffset(),
                        String.format("the segment that starts at entry %d is missing", result.lastIndex() + 1)));
            case TORN ->
                Optional.of(new WalVerdict.TornTail(
                        segment.file(), result.endOffset(), result.garbageEnd() - result.endOffset()));
            case CLEAN, DAMAGED, STOPPED -> Optional.empty();
        };
    }

    private WalReport report(List<ScannedSegment> scanned, Optional<WalVerdict> fault) {
        WalVerdict verdict = fault.orElseGet(WalVerdict.Whole::new);
        if (scanned.isEmpty()) {
            return new WalReport(List.of(), 1, 0, 0, 0, 0, verdict);
        }
        List<SegmentInfo> infos = scanned.stream().map(WalScanner::info).toList();
        SegmentHeader first = scanned.get(0).header();
        SegmentScanResult last = scanned.get(scanned.size() - 1).result();
        long stamp = scanned.stream()
                .mapToLong(segment -> segment.result().lastStampMillis())
                .max()
                .orElse(0);
        return new WalReport(
                infos, first.firstIndex(), first.termBefore(), last.lastIndex(), last.lastTerm(), stamp, verdict);
    }

    private static SegmentInfo info(ScannedSegment segment) {
        return new SegmentInfo(
                segment.file(),
                segment.header().sequence(),
                segment.header().firstIndex(),
                segment.result().lastIndex(),
                segment.sizeBytes(),
                segment.header().clusterId(),
                segment.header().epoch());
    }

    static WalEntry entry(RecordHeader header, ByteBuffer record) {
        byte[] payload = new byte[header.payloadLength()];
        record.get(record.position() + RecordHeader.SIZE_BYTES, payload);
        return new WalEntry(
                header.term(), header.index(), WalEntryType.ofCode(header.typeCode()), header.stampMillis(), payload);
    }
}

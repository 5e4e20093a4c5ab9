package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Salvages the entries of a damaged log from a snapshot's position up to the next defect. Defects in segments that the
 * snapshot covers are ignored. Entries after a defect are never used, because the log must be contiguous.
 */
public final class WalSalvager {
    private final Disk disk;
    private final Path directory;
    private final UUID clusterId;
    private final long afterIndex;
    private final long afterTerm;

    private SegmentRange range;
    private long lastIndex;
    private long lastTerm;
    private long lastStampMillis;

    private WalSalvager(Disk disk, Path directory, UUID clusterId, long afterIndex, long afterTerm) {
        this.disk = disk;
        this.directory = directory;
        this.clusterId = clusterId;
        this.afterIndex = afterIndex;
        this.afterTerm = afterTerm;
        this.lastIndex = afterIndex;
        this.lastTerm = afterTerm;
    }

    /**
     * Determines which entries can be salvaged, without modifying anything.
     *
     * @param afterIndex the snapshot's index, or 0 for the beginning of the log
     * @param afterTerm the term at that index
     * @throws IOException if a file cannot be read
     */
    public static WalSalvager after(Disk disk, Path directory, UUID clusterId, long afterIndex, long afterTerm)
            throws IOException {
        WalSalvager salvage = new WalSalvager(disk, directory, clusterId, afterIndex, afterTerm);
        List<SegmentHeader> contiguousSegments = salvage.contiguousSegments();
        if (!contiguousSegments.isEmpty()) {
            salvage.read(contiguousSegments.get(0), contiguousSegments.get(contiguousSegments.size() - 1));
        }
        return salvage;
    }

    /** Returns the last salvageable index, or the snapshot's index if there is none. */
    public long lastIndex() {
        return lastIndex;
    }

    public long lastTerm() {
        return lastTerm;
    }

    /** Returns the latest leader timestamp in epoch milliseconds, or 0 if no entry has one. */
    public long lastStampMillis() {
        return lastStampMillis;
    }

    /**
     * Writes the salvaged entries as a new log, fsyncs it and verifies it by reading it back.
     *
     * @param target an empty directory, which is also fsynced
     */
    public void copyTo(Path target, long segmentSizeBytes) throws IOException {
        if (range == null) {
            return;
        }
        try (FileSegmentSink files = new FileSegmentSink(disk, target)) {
            new WalExporter(disk, directory, clusterId, range)
                    .export(afterIndex, afterTerm, lastIndex, segmentSizeBytes, files);
        }
        disk.syncDirectory(target);
        WalReport copied = new WalScanner(disk, target).expecting(clusterId).run();
        Check.invariant(
                copied.lastIndex() == lastIndex && copied.verdict() instanceof WalVerdict.Whole,
                "the copy in %s is not what was written: %s",
                target,
                copied.verdict().describe());
    }

    /** Returns the contiguous segments, starting with the segment that contains the first required entry. */
    private List<SegmentHeader> contiguousSegments() throws IOException {
        List<SegmentHeader> contiguousSegments = new ArrayList<>();
        for (Path file : disk.list(directory)) {
            if (SegmentName.parse(file).isEmpty()) {
                continue;
            }
            Optional<SegmentHeader> header = header(file);
            boolean follows = header.isPresent()
                    && !contiguousSegments.isEmpty()
                    && isNext(contiguousSegments.get(contiguousSegments.size() - 1), header.get())
                    && !header.get().startsOver();
            boolean begins = header.isPresent() && header.get().firstIndex() <= afterIndex + 1;
            if (begins) {
                contiguousSegments.clear();
            }
            if (begins || follows) {
                contiguousSegments.add(header.get());
            }
        }
        return contiguousSegments;
    }

    private static boolean isNext(SegmentHeader before, SegmentHeader next) {
        return next.sequence() == before.sequence() + 1
                && next.epoch() >= before.epoch()
                && next.firstIndex() >= before.firstIndex();
    }

    /** Returns the file's header, or empty unless the file is a correctly named segment of this cluster. */
    private Optional<SegmentHeader> header(Path file) throws IOException {
        try (DiskFile opened = disk.openForReading(file)) {
            SegmentHeader header = SegmentHeader.decode(new WindowedFileReader(opened)
                    .read(0, SegmentHeader.SIZE_BYTES)
                    .slice());
            boolean sameCluster = header.clusterId().equals(clusterId);
            return Optional.of(header)
                    .filter(read -> sameCluster
                            && SegmentName.of(read)
                                    .equals(SegmentName.parse(file).orElseThrow()));
        } catch (MalformedHeaderException e) {
            return Optional.empty();
        }
    }

    private void read(SegmentHeader first, SegmentHeader last) throws IOException {
        SegmentRange scanRange = new SegmentRange(first.sequence(), last.sequence());
        long[] termAtPosition = {first.firstIndex() == afterIndex + 1 ? first.termBefore() : 0};
        WalReport report = new WalScanner(disk, directory)
                .expecting(clusterId)
                .within(scanRange)
                .run((entry, file, offset, length) -> {
                    if (entry.index() == afterIndex) {
                        termAtPosition[0] = entry.term();
                    }
                });
        boolean sameHistory = termAtPosition[0] == afterTerm || termAtPosition[0] == 0;
        if (report.lastIndex() > afterIndex && sameHistory) {
            range = scanRange;
            lastIndex = report.lastIndex();
            lastTerm = report.lastTerm();
            lastStampMillis = report.lastStampMillis();
        }
    }
}

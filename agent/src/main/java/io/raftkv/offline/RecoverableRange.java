package io.raftkv.offline;

import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.WalReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines the indexes at which a stopped node's state can be rebuilt: at each snapshot, and from there to the end of
 * the log.
 */
final class RecoverableRange {
    private final DataDirectoryReport directoryReport;
    private final List<ReplayBase> bases;

    private RecoverableRange(DataDirectoryReport directoryReport, List<ReplayBase> bases) {
        this.directoryReport = directoryReport;
        this.bases = bases;
    }

    static RecoverableRange of(DataDirectoryReport directoryReport) {
        List<ReplayBase> bases = new ArrayList<>();
        for (PublishedSnapshot snapshot : directoryReport.usable()) {
            bases.add(new ReplayBase(snapshot.manifest().index(), Optional.of(snapshot)));
        }
        boolean fromTheBeginning = directoryReport
                .log()
                .filter(log -> !log.segments().isEmpty() && log.firstIndex() == 1)
                .isPresent();
        if (fromTheBeginning) {
            bases.add(new ReplayBase(0, Optional.empty()));
        }
        return new RecoverableRange(directoryReport, bases);
    }

    /** Returns the highest index at which the state can be rebuilt, or empty if there is none. */
    Optional<Long> highest() {
        return bases.stream().map(this::lastIndexFrom).max(Long::compare);
    }

    Optional<Long> lowest() {
        return bases.stream().map(ReplayBase::index).min(Long::compare);
    }

    /** Returns the nearest base from which the state at {@code index} can be rebuilt. */
    Optional<ReplayBase> baseOf(long index) {
        return bases.stream()
                .filter(base -> base.index() <= index && index <= lastIndexFrom(base))
                .max((a, b) -> Long.compare(a.index(), b.index()));
    }

    /** Maps each base to the last index that can be replayed from it. */
    Map<ReplayBase, Long> lastIndexByBase() {
        Map<ReplayBase, Long> reached = new LinkedHashMap<>();
        bases.forEach(base -> reached.put(base, lastIndexFrom(base)));
        return reached;
    }

    /**
     * Returns the last index known to be committed. One member's disk cannot show whether later entries are committed.
     */
    long knownCommitted() {
        long ofSnapshots = bases.stream().mapToLong(ReplayBase::index).max().orElse(0);
        return directoryReport.isLoneVoter() ? highest().orElse(0L) : ofSnapshots;
    }

    /** Returns the position of the entry at {@code index}, or empty if neither the log nor a snapshot records it. */
    Optional<EpochLogPosition> positionOf(long index) {
        if (index == 0) {
            return Optional.of(new EpochLogPosition(0, 0, 0));
        }
        return positionInLog(index)
                .or(() -> bases.stream()
                        .filter(base -> base.index() == index)
                        .flatMap(base -> base.snapshot().stream())
                        .map(PublishedSnapshot::manifest)
                        .map(manifest -> new EpochLogPosition(manifest.epoch(), manifest.term(), manifest.index()))
                        .findFirst());
    }

    private Optional<EpochLogPosition> positionInLog(long index) {
        return directoryReport
                .log()
                .filter(log -> log.firstIndex() <= index && index <= log.lastIndex())
                .flatMap(log -> log.segments().stream()
                        .filter(segment -> segment.firstIndex() <= index && index <= segment.lastIndex())
                        .map(SegmentInfo::epoch)
                        .findFirst())
                .map(epoch -> new EpochLogPosition(
                        epoch, directoryReport.termFrom().floorEntry(index).getValue(), index));
    }

    /** Formats the ranges for display, such as {@code 100, 200 to 257}. */
    String describe() {
        List<String> ranges = new ArrayList<>();
        long covered = -1;
        for (ReplayBase base : bases.stream()
                .sorted((a, b) -> Long.compare(a.index(), b.index()))
                .toList()) {
            long end = lastIndexFrom(base);
            if (end > covered) {
                ranges.add(end == base.index() ? "" + end : base.index() + " to " + end);
                covered = end;
            }
        }
        return ranges.isEmpty() ? "none" : String.join(", ", ranges);
    }

    private long lastIndexFrom(ReplayBase base) {
        Optional<WalReport> log = directoryReport.log().filter(report -> report.firstIndex() <= base.index() + 1);
        return Math.max(base.index(), log.map(WalReport::lastIndex).orElse(0L));
    }
}

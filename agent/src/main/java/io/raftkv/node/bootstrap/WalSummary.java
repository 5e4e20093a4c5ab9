package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.SegmentInfo;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import io.raftkv.wal.WalVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** Summarizes a read-only scan of {@code *.wal} and checks whether the log is consistent with a snapshot. */
final class WalSummary {
    private final WalReport report;
    private final TreeMap<Long, Long> termStarts;
    private final Optional<WalEntry> lastConfiguration;

    private WalSummary(WalReport report, TreeMap<Long, Long> termStarts, Optional<WalEntry> lastConfiguration) {
        this.report = report;
        this.termStarts = termStarts;
        this.lastConfiguration = lastConfiguration;
    }

    static WalSummary scan(Disk disk, Path directory) throws IOException {
        TreeMap<Long, Long> termStarts = new TreeMap<>();
        WalEntry[] configuration = new WalEntry[1];
        WalReport report = new WalScanner(disk, directory).run((entry, file, offset, length) -> {
            if (termStarts.isEmpty() || termStarts.lastEntry().getValue() != entry.term()) {
                termStarts.put(entry.index(), entry.term());
            }
            if (entry.type() == WalEntryType.CONFIGURATION) {
                configuration[0] = entry;
            }
        });
        return new WalSummary(report, termStarts, Optional.ofNullable(configuration[0]));
    }

    /** Compares cluster, epoch, term and index, like Raft's log matching (Raft paper, section 5.3). */
    WalContinuity continuityWith(SnapshotManifest manifest) {
        WalContinuity integrity = integrity(manifest.clusterId());
        if (integrity != WalContinuity.CONTINUES) {
            return integrity;
        }
        long index = manifest.index();
        if (index + 1 < report.firstIndex()) {
            return WalContinuity.APART;
        }
        if (index > report.lastIndex()) {
            // After a reset, a log starts where its snapshot ended, and does not know the term there.
            return index + 1 == report.firstIndex() && previousTermMatches(manifest) && epochMatches(manifest)
                    ? WalContinuity.CONTINUES
                    : WalContinuity.BEHIND;
        }
        boolean sameTerm =
                index < report.firstIndex() ? previousTermMatches(manifest) : termAt(index) == manifest.term();
        return sameTerm && epochMatches(manifest) ? WalContinuity.CONTINUES : WalContinuity.APART;
    }

    /**
     * Checks whether the log is usable without a snapshot.
     *
     * @param expected the cluster that the log must belong to, or empty to accept any
     */
    WalContinuity continuityWithoutSnapshot(Optional<UUID> expected) {
        if (report.segments().isEmpty()) {
            return report.verdict().usable() ? WalContinuity.CONTINUES : WalContinuity.DAMAGED;
        }
        WalContinuity integrity = integrity(expected.orElseGet(() -> clusterId().orElseThrow()));
        return integrity == WalContinuity.CONTINUES && report.firstIndex() > 1 ? WalContinuity.APART : integrity;
    }

    private WalContinuity integrity(UUID expected) {
        WalVerdict verdict = report.verdict();
        if (verdict instanceof WalVerdict.ForeignCluster) {
            return WalContinuity.FOREIGN;
        }
        if (verdict instanceof WalVerdict.NotContiguous) {
            return WalContinuity.APART;
        }
        if (!verdict.usable()) {
            return WalContinuity.DAMAGED;
        }
        return clusterId().filter(found -> !found.equals(expected)).isPresent()
                ? WalContinuity.FOREIGN
                : WalContinuity.CONTINUES;
    }

    private boolean previousTermMatches(SnapshotManifest manifest) {
        return report.termBefore() == 0 || report.termBefore() == manifest.term();
    }

    /**
     * Compares epochs, since an index identifies an entry only within one epoch. A segment may have a higher epoch than
     * the snapshot only if it starts immediately after it, which means that its epoch was bootstrapped from the
     * snapshot.
     */
    private boolean epochMatches(SnapshotManifest manifest) {
        long index = manifest.index();
        for (SegmentInfo segment : report.segments()) {
            if (segment.firstIndex() <= index && index <= segment.lastIndex()) {
                return segment.epoch() == manifest.epoch();
            }
        }
        return report.segments().isEmpty() || report.segments().get(0).epoch() >= manifest.epoch();
    }

    private long termAt(long index) {
        return termStarts.floorEntry(index).getValue();
    }

    /** Returns the first segment's cluster ID, or empty if no segment could be read. */
    Optional<UUID> clusterId() {
        return report.segments().stream().findFirst().map(SegmentInfo::clusterId);
    }

    WalReport report() {
        return report;
    }

    /** Returns the terms, keyed by their first index. */
    NavigableMap<Long, Long> termStarts() {
        return Collections.unmodifiableNavigableMap(termStarts);
    }

    long lastIndex() {
        return report.lastIndex();
    }

    long lastTerm() {
        return report.lastTerm();
    }

    /** Returns the highest epoch of any segment, or 0 if there are none. */
    long highestEpoch() {
        return report.segments().stream().mapToLong(SegmentInfo::epoch).max().orElse(0);
    }

    /** Returns the last configuration entry in the log. */
    Optional<LoggedConfiguration> configuration() {
        return lastConfiguration.map(
                entry -> new LoggedConfiguration(entry.index(), GroupConfiguration.decode(entry.payload())));
    }

    /** Describes the log's index range, last timestamp and any problem for the operator. */
    String describe() {
        String range = report.isEmpty()
                ? "no entries, the next one is " + report.firstIndex()
                : "entries " + report.firstIndex() + " to " + report.lastIndex() + ", starting in "
                        + report.segments().get(0).file().getFileName()
                        + (report.lastStampMillis() == 0
                                ? ""
                                : ", the last one from " + Instant.ofEpochMilli(report.lastStampMillis()));
        return report.verdict() instanceof WalVerdict.Whole
                ? range
                : report.verdict().describe() + "; before it " + range;
    }
}

package io.raftkv.wal;

import java.util.List;

/**
 * The report of a {@link WalScanner}. If the log is unusable, the range covers the entries before the defect.
 *
 * @param segments the segments in order, excluding obsolete segments
 * @param firstIndex the first entry's index, or {@code lastIndex + 1} if the log is empty
 * @param termBefore the term of entry {@code firstIndex - 1}, or 0 if there is none or it is unknown
 * @param lastTerm the last entry's term, or {@code termBefore} if the log is empty
 * @param lastStampMillis the latest leader timestamp, or 0 if no entry has one
 */
public record WalReport(
        List<SegmentInfo> segments,
        long firstIndex,
        long termBefore,
        long lastIndex,
        long lastTerm,
        long lastStampMillis,
        WalVerdict verdict) {
    public WalReport {
        segments = List.copyOf(segments);
    }

    public boolean isEmpty() {
        return lastIndex < firstIndex;
    }
}

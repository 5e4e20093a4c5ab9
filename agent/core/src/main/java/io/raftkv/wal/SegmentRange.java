package io.raftkv.wal;

import java.nio.file.Path;

/** An inclusive range of segment sequence numbers to scan. */
record SegmentRange(long first, long last) {
    /** Matches all files with the segment suffix, including misnamed files, which are reported as defects. */
    static final SegmentRange ALL = new SegmentRange(Long.MIN_VALUE, Long.MAX_VALUE);

    boolean contains(Path file) {
        return equals(ALL)
                || SegmentName.parse(file)
                        .filter(name -> first <= name.sequence() && name.sequence() <= last)
                        .isPresent();
    }
}

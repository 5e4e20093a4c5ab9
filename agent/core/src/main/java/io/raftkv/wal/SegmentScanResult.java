package io.raftkv.wal;

/**
 * @param lastBatchOffset where the records of the last force begin; {@code endOffset} when there are none
 * @param endOffset where the first byte after the last valid record is
 * @param garbageEnd for {@link SegmentEnd#TORN}: the first byte of the zeros that end the file
 * @param reason for {@link SegmentEnd#DAMAGED}: what is wrong, in words
 */
record SegmentScanResult(
        long lastIndex,
        long lastTerm,
        long lastStampMillis,
        long lastBatchOffset,
        long endOffset,
        long garbageEnd,
        SegmentEnd end,
        String reason) {}

package io.raftkv.wal;

/**
 * The result of scanning one segment.
 *
 * @param lastBatchOffset the offset of the last fsync batch, or {@code endOffset} if there are no records
 * @param endOffset the offset just after the last valid record
 * @param garbageEnd for {@link SegmentEndKind#TORN}, the offset of the file's trailing zeros
 * @param reason for {@link SegmentEndKind#DAMAGED}, a description of the damage
 */
record SegmentScanResult(
        long lastIndex,
        long lastTerm,
        long lastStampMillis,
        long lastBatchOffset,
        long endOffset,
        long garbageEnd,
        SegmentEndKind end,
        String reason) {}

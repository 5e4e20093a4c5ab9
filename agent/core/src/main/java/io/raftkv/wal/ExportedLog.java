package io.raftkv.wal;

/**
 * The result of a {@link WalExporter}.
 *
 * @param lastIndex the last exported index, or the starting position if no entry was exported
 * @param lastStampMillis the latest leader timestamp, or 0 if no entry has one
 * @param epoch the last segment's epoch, or 0 if there is no segment
 */
public record ExportedLog(long lastIndex, long lastTerm, long lastStampMillis, long epoch) {}

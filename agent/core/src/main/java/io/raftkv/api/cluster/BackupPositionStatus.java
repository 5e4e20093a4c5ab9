package io.raftkv.api.cluster;

/**
 * One node's view of a {@link BackupPosition}.
 *
 * @param lagMs the age of the oldest change that the repository lacks, or 0 if it has every change
 * @param retained whether this node retains the WAL that the repository's next incremental backup needs
 * @param behind whether continuous backup to the repository has stalled
 */
public record BackupPositionStatus(BackupPosition position, long lagMs, boolean retained, boolean behind) {}

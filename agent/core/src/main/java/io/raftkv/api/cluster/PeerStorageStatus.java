package io.raftkv.api.cluster;

/**
 * A node's storage status, as reported in its hello.
 *
 * @param stalled whether a write to the sender's disk is hung
 * @param compacting whether the sender is compacting its data, and therefore needs new log entries for its snapshots
 * @param filesDeleted whether the sender's files were deleted and remain accessible only to its process
 * @param purgeRevision the revision up to which the sender's compaction needs the revision history to be pruned, or
 *     {@code null}
 * @param reclaiming whether low disk space started the compaction, which may have freed space since
 */
public record PeerStorageStatus(
        long freeBytes,
        long reserveBytes,
        boolean filesDeleted,
        boolean stalled,
        boolean compacting,
        Long purgeRevision,
        boolean reclaiming) {
    /** Returns whether the node can store client writes. */
    public boolean hasSpace() {
        return !filesDeleted && freeBytes >= reserveBytes;
    }

    /** Returns whether the node has enough disk space to take over from a leader that has run out. */
    public boolean hasAmpleSpace() {
        return hasSpace() && freeBytes / 2 >= reserveBytes;
    }
}

package io.raftkv.api.cluster;

/**
 * @param stalled whether a write to the sender's disk does not return
 * @param compacting whether the sender is compacting its data, and so needs new log entries for its snapshots
 * @param filesDeleted whether the sender's files are gone, and its process alone still has them
 */
public record PeerStorageStatus(
        long freeBytes, long reserveBytes, boolean filesDeleted, boolean stalled, boolean compacting) {
    /** Whether it can keep what clients write. */
    public boolean hasSpace() {
        return !filesDeleted && freeBytes >= reserveBytes;
    }

    /** Whether it has enough room to lead in place of one that has none. */
    public boolean hasAmpleSpace() {
        return hasSpace() && freeBytes / 2 >= reserveBytes;
    }
}

package io.raftkv.api.node;

/**
 * {@code POST /admin/snapshot}, answered when the snapshot is durable.
 *
 * @param snapshot absolute path on the node
 * @param sha256 of the manifest, which names the SHA-256 of every file
 * @param warning what the snapshot may lack, {@code null} if it has everything that was acknowledged before the
 *     request; agents of version 1.0.0 never warn
 */
public record SnapshotResponse(
        String snapshot,
        String message,
        long index,
        long term,
        long sizeBytes,
        String sha256,
        long durationMs,
        String warning) {
    public SnapshotResponse(
            String snapshot, String message, long index, long term, long sizeBytes, String sha256, long durationMs) {
        this(snapshot, message, index, term, sizeBytes, sha256, durationMs, null);
    }
}

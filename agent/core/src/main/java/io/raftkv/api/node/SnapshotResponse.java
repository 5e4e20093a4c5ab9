package io.raftkv.api.node;

/**
 * The response to {@code POST /admin/snapshot}, sent once the snapshot is durable.
 *
 * @param snapshot the absolute path on the node
 * @param sha256 the hash of the manifest, which lists every file's SHA-256
 * @param warning describes what the snapshot may lack; {@code null} if it contains every write acknowledged before the
 *     request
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

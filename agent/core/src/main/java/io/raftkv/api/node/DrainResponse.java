package io.raftkv.api.node;

/**
 * {@code POST /admin/drain} and {@code POST /admin/undrain}.
 *
 * @param status {@code drained} when no requests are left, {@code draining} if the time was over before that,
 *     {@code serving} after an undrain
 * @param leader node id of the leader, empty if there is none; the drained node itself if no other voter can lead
 * @param inFlight data requests still in progress on this node
 */
public record DrainResponse(String nodeId, String status, String leader, int inFlight, long durationMs) {
    public static final String DRAINED = "drained";
    public static final String DRAINING = "draining";
    public static final String SERVING = "serving";
}

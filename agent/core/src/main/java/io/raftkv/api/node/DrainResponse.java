package io.raftkv.api.node;

/**
 * The response to {@code POST /admin/drain} and {@code POST /admin/undrain}.
 *
 * @param status {@code drained} if no requests remain, {@code draining} if the timeout elapsed first, or
 *     {@code serving} after an undrain
 * @param leader the leader's node ID, or empty if there is none; the drained node itself if no other voter can lead
 * @param inFlight the number of data requests still in progress on this node
 */
public record DrainResponse(String nodeId, String status, String leader, int inFlight, long durationMs) {
    public static final String DRAINED = "drained";
    public static final String DRAINING = "draining";
    public static final String SERVING = "serving";
}

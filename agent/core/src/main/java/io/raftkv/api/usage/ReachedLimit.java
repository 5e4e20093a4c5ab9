package io.raftkv.api.usage;

/**
 * A limit that a node has reached within the last five minutes. The counts restart after five minutes below the limit.
 *
 * @param limit a {@link LimitKind#label}; later versions may add others
 * @param max the limit without its reserve
 * @param rejected the number of rejected requests or closed connections
 * @param delayed the number of times that a request had to wait
 * @param topClient the client with the highest use when the limit was last reached
 */
public record ReachedLimit(String limit, long max, long rejected, long delayed, long agoMs, ClientUsage topClient) {}

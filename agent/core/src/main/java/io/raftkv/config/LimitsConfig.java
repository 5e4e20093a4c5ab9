package io.raftkv.config;

import java.time.Duration;

/**
 * The configured limits on requests, connections and memory.
 *
 * @param rateLimitPerSecond requests per second per client address; 0 for no limit
 */
public record LimitsConfig(
        long maxRequestSizeBytes,
        int maxKeySizeBytes,
        int maxConnections,
        Duration requestTimeout,
        int rateLimitPerSecond,
        long memoryBytes) {}

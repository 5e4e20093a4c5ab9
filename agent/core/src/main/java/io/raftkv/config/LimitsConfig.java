package io.raftkv.config;

import java.time.Duration;

/** @param rateLimitPerSecond requests per second and client address, 0 for none */
public record LimitsConfig(
        long maxRequestSizeBytes,
        int maxKeySizeBytes,
        int maxConnections,
        Duration requestTimeout,
        int rateLimitPerSecond,
        long memoryBytes) {}

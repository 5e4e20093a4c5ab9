package io.raftkv.config;

import static io.raftkv.config.ConfigKeys.*;

import java.time.Duration;

/**
 * The read cache's settings.
 *
 * @param ttl zero for no expiry
 */
public record CacheConfig(boolean enabled, long maxSize, Duration ttl, long maxBytes) {
    static CacheConfig of(SettingsParser settings) {
        return new CacheConfig(
                settings.value(CACHE_ENABLED),
                settings.value(CACHE_MAX_SIZE),
                settings.value(CACHE_TTL),
                settings.value(CACHE_MAX_BYTES));
    }
}

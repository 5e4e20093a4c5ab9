package io.raftkv.api.kv;

/**
 * Has one of {@code revision}, {@code exists} and {@code value}.
 *
 * @param revision that the key must have; 0 = absent
 */
public record BatchCondition(
        String key, String keyEncoding, Long revision, Boolean exists, String value, String encoding) {}

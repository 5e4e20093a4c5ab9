package io.raftkv.api.kv;

/**
 * A precondition in a batch request. Specifies one of {@code revision}, {@code exists} and {@code value}.
 *
 * @param revision the revision that the key must have; 0 if the key must not exist
 */
public record BatchCondition(
        String key, String keyEncoding, Long revision, Boolean exists, String value, String encoding) {}

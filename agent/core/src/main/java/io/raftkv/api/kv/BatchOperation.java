package io.raftkv.api.kv;

/**
 * @param op {@code put} or {@code delete}
 * @param encoding of {@code value}: {@code utf8} (default) or {@code base64}
 * @param keyEncoding of {@code key}: {@code utf8} (default) or {@code base64}
 * @param ttl of a put, such as {@code 30s}
 * @param session to which a put binds its key
 */
public record BatchOperation(
        String op, String key, String keyEncoding, String value, String encoding, String ttl, String session) {}

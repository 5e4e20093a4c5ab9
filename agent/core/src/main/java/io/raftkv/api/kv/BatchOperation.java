package io.raftkv.api.kv;

/**
 * A put or delete in a batch request.
 *
 * @param op {@code put} or {@code delete}
 * @param encoding the encoding of {@code value}: {@code utf8} (default) or {@code base64}
 * @param keyEncoding the encoding of {@code key}: {@code utf8} (default) or {@code base64}
 * @param ttl a put's TTL, such as {@code 30s}
 * @param session the session that a put attaches its key to
 * @param flags a put's {@link KeyFlags flags}
 */
public record BatchOperation(
        String op,
        String key,
        String keyEncoding,
        String value,
        String encoding,
        String ttl,
        String session,
        String flags) {
    public BatchOperation(
            String op, String key, String keyEncoding, String value, String encoding, String ttl, String session) {
        this(op, key, keyEncoding, value, encoding, ttl, session, null);
    }
}

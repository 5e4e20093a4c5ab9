package io.raftkv.api.kv;

import java.util.List;

/**
 * One session as returned by {@code /sessions}. Opening and renewing return only the first two fields.
 *
 * @param session the session ID, as a string so that JSON parsers do not round it
 * @param ttlMs 0 if the session never expires
 * @param by the caller that opened the session; absent if unauthenticated
 * @param expiresInMs absent if the session never expires
 * @param keys the first 1,000 attached keys that the caller may read, percent-encoded if not UTF-8; present only when a
 *     single session is requested
 * @param hasMore whether the session has more keys
 * @param behavior {@link #RELEASE} or {@link #DELETE}; present only for a session of the Consul API
 * @param lockDelayMs the time after the session's end during which Consul clients cannot lock its keys; present only
 *     for a session of the Consul API
 */
public record SessionResponse(
        String session,
        long ttlMs,
        String name,
        String by,
        Long expiresInMs,
        List<String> keys,
        Boolean hasMore,
        String behavior,
        Long lockDelayMs) {
    /** Locked keys keep their values when the session ends. */
    public static final String RELEASE = "release";
    /** Locked keys are deleted when the session ends. */
    public static final String DELETE = "delete";
}

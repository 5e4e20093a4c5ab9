package io.raftkv.api.kv;

import java.util.List;

/**
 * One session as returned by {@code /sessions}. Opening and renewing return only the first two fields.
 *
 * @param session the session ID, as a string so that JSON parsers do not round it
 * @param by the caller that opened the session; absent if unauthenticated
 * @param keys the first 1,000 attached keys that the caller may read, percent-encoded if not UTF-8; present only when a
 *     single session is requested
 * @param hasMore whether the session has more keys
 */
public record SessionResponse(
        String session, long ttlMs, String name, String by, Long expiresInMs, List<String> keys, Boolean hasMore) {}

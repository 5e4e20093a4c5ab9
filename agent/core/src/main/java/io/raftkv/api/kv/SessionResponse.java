package io.raftkv.api.kv;

import java.util.List;

/**
 * One session. Opening and renewing answer with the first two fields.
 *
 * @param session its id; a string, so that no language rounds it
 * @param by who opened it; absent for somebody without credentials
 * @param keys only for a single session: the first thousand that the caller may read, percent-encoded if not UTF-8
 * @param hasMore whether it has more keys than these
 */
public record SessionResponse(
        String session, long ttlMs, String name, String by, Long expiresInMs, List<String> keys, Boolean hasMore) {}

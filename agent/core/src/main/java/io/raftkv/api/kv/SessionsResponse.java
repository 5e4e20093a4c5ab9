package io.raftkv.api.kv;

import java.util.List;

/** @param hasMore if so, pass the last id as {@code after} */
public record SessionsResponse(List<SessionResponse> sessions, boolean hasMore) {}

package io.raftkv.api.kv;

import java.util.List;

/**
 * One page of the session list.
 *
 * @param hasMore whether more sessions follow; pass the last ID as {@code after} to fetch them
 */
public record SessionsResponse(List<SessionResponse> sessions, boolean hasMore) {}

package io.raftkv.api.cluster;

import java.util.Map;

/**
 * The members at the end of a node's log, which may not be committed yet.
 *
 * @param term the last entry's term
 * @param index the last entry's index
 * @param idsByUrl the members' IDs by their verified base URLs
 */
public record LoggedMembers(long term, long index, Map<String, String> idsByUrl) {}

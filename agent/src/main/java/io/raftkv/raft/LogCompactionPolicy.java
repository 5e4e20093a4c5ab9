package io.raftkv.raft;

/**
 * Controls when log entries may be deleted.
 *
 * @param marginEntries the number of entries retained before the latest published snapshot, for slightly lagging
 *     followers
 */
public record LogCompactionPolicy(boolean enabled, long marginEntries) {}

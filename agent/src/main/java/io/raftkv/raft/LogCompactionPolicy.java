package io.raftkv.raft;

/**
 * When log entries may be deleted.
 *
 * @param marginEntries kept before the newest published snapshot, for followers that lag a little
 */
public record LogCompactionPolicy(boolean enabled, long marginEntries) {}

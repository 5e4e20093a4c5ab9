package io.raftkv.raft;

import java.time.Duration;

/**
 * A disk operation that writes depend on, and that has been running for too long.
 *
 * @param operation a phrase for messages, such as "a WAL write"
 */
public record DiskStall(String operation, Duration age) {}

package io.raftkv.api.cluster;

/**
 * Records that the log in data directory {@code instanceId} has contained all committed entries up to {@code index}.
 */
public record RecordedMatchIndex(String instanceId, long index) {}

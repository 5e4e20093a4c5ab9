package io.raftkv.api.cluster;

/** The log of the data directory {@code instanceId} has held this committed entry, and everything before it. */
public record RecordedMatchIndex(String instanceId, long index) {}

package io.raftkv.node.cluster;

/** A record and the revision that a conditional update of it must specify. */
public record VersionedRecord<T>(T value, long revision) {}

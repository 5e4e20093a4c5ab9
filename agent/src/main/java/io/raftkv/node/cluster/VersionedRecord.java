package io.raftkv.node.cluster;

/** A record with the revision that a change to it must name. */
public record VersionedRecord<T>(T value, long revision) {}

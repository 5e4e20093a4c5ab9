package io.raftkv.node.member;

/** A record with the revision that a change to it must name. */
public record VersionedRecord<T>(T value, long revision) {}

package io.raftkv.node.bootstrap;

/** A member, by node id, and the epoch that it was seen in. */
public record HigherEpochMember(String nodeId, long epoch) {}

package io.raftkv.node.bootstrap;

/** A member that was seen in a higher epoch than this node's. */
public record HigherEpochMember(String nodeId, long epoch) {}

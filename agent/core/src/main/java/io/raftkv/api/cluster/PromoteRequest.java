package io.raftkv.api.cluster;

/** {@code POST /cluster/promote}. */
public record PromoteRequest(String nodeId) {}

package io.raftkv.api.cluster;

/** The request body of {@code POST /cluster/promote}. */
public record PromoteRequest(String nodeId) {}

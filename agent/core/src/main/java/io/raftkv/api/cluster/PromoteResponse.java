package io.raftkv.api.cluster;

/** @param suffrage after the call: {@code Voter}, or {@code Nonvoter} while the promotion is still in progress */
public record PromoteResponse(String nodeId, String suffrage, String status) {}

package io.raftkv.api.cluster;

/**
 * The response to {@code POST /cluster/promote}.
 *
 * @param suffrage {@code Voter}, or {@code Nonvoter} while the promotion is still in progress
 */
public record PromoteResponse(String nodeId, String suffrage, String status) {}

package io.raftkv.api.cluster;

/**
 * The request body of {@code POST /cluster/promote}.
 *
 * @param insteadOf the voter that becomes a spare in exchange, or {@code null}
 */
public record PromoteRequest(String nodeId, String insteadOf) {}

package io.raftkv.api.cluster;

/**
 * The request body of {@code POST /cluster/remove}.
 *
 * @param acceptDataLoss the cluster ID, which an operator supplies to confirm a removal that loses quorum
 */
public record RemoveRequest(String nodeId, String acceptDataLoss) {}

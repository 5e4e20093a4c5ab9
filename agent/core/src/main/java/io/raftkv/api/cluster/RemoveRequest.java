package io.raftkv.api.cluster;

/**
 * {@code POST /cluster/remove}.
 *
 * @param acceptDataLoss the cluster id, given by an operator who removes a node although the quorum will be lost
 */
public record RemoveRequest(String nodeId, String acceptDataLoss) {}

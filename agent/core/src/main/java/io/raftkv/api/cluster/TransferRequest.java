package io.raftkv.api.cluster;

/** {@code POST /cluster/transfer}; without a node id, the voter with the newest log is chosen. */
public record TransferRequest(String nodeId) {}

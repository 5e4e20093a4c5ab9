package io.raftkv.api.cluster;

/**
 * The request body of {@code POST /cluster/transfer}. If no node ID is given, the voter with the most up-to-date log is
 * chosen.
 */
public record TransferRequest(String nodeId) {}

package io.raftkv.api.cluster;

/**
 * A node that was removed in the current epoch and has not been added again.
 *
 * @param http the base URL that the node advertised
 */
public record RemovedNode(String id, String http, long removedMs) {}

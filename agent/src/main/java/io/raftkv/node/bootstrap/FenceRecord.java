package io.raftkv.node.bootstrap;

/**
 * Records why a node was fenced.
 *
 * @param epoch the epoch in which the cluster continued, for {@link FenceReason#SUPERSEDED}
 * @param toldBy the ID of the reporting member
 */
public record FenceRecord(FenceReason kind, long epoch, String toldBy) {}

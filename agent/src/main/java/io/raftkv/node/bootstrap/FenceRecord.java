package io.raftkv.node.bootstrap;

/**
 * @param epoch the one in which the cluster continued, for {@link FenceReason#SUPERSEDED}
 * @param toldBy node id of the member that said so
 */
public record FenceRecord(FenceReason kind, long epoch, String toldBy) {}

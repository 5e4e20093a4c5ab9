package io.raftkv.node.bootstrap;

/**
 * Records an epoch that this node bootstrapped.
 *
 * @param index the last log index at that time, or 0 if the log was empty
 */
public record BootstrapRecord(long epoch, long index) {}

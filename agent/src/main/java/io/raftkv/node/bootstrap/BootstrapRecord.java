package io.raftkv.node.bootstrap;

/** @param index last index of the log when the epoch was founded, 0 for an empty one */
public record BootstrapRecord(long epoch, long index) {}

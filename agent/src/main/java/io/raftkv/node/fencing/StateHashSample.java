package io.raftkv.node.fencing;

/** A state hash and the applied index at which it was computed. */
public record StateHashSample(long index, String hash) {}

package io.raftkv.node.fencing;

/** A hash and the applied index that it belongs to. */
public record StateHashSample(long index, String hash) {}

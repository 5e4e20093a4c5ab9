package io.raftkv.api.node;

/** The largest key and request body that a node accepts. A value may be as large as a body. */
public record RequestLimits(long maxKeyBytes, long maxRequestBytes) {}

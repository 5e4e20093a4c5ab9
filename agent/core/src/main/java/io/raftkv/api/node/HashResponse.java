package io.raftkv.api.node;

/** The response to {@code GET /admin/hash}, which gives the state hash at one applied index. */
public record HashResponse(String nodeId, long index, long term, long revision, long keyCount, String stateHash) {}

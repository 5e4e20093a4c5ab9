package io.raftkv.api.node;

/** {@code GET /admin/hash}: the state hash at one applied index. */
public record HashResponse(String nodeId, long index, long term, long revision, long keyCount, String stateHash) {}

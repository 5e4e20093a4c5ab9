package io.raftkv.api.kv;

/** @param revision of the key after its operation; 0 after a delete */
public record BatchOperationResult(String op, long revision, boolean existed) {}

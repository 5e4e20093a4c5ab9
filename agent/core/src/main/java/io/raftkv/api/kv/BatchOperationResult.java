package io.raftkv.api.kv;

/**
 * The result of one operation in a batch.
 *
 * @param revision the key's revision after the operation; 0 after a delete
 */
public record BatchOperationResult(String op, long revision, boolean existed) {}

package io.raftkv.http.endpoint;

/**
 * A batch condition that does not hold.
 *
 * @param index the condition's index
 * @param revision the key's revision, or 0 if the key is absent
 */
record UnmetBatchCondition(int index, long revision) {}

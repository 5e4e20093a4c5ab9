package io.raftkv.api.kv;

import java.util.List;

/**
 * {@code POST /batch}: all operations in order, atomically, if every condition holds.
 *
 * @param showCurrent whether a refusal shows the key whose condition failed
 */
public record BatchRequest(List<BatchOperation> operations, List<BatchCondition> conditions, Boolean showCurrent) {}

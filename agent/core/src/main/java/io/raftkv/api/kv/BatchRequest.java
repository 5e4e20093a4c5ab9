package io.raftkv.api.kv;

import java.util.List;

/**
 * The request body of {@code POST /batch}. The operations are applied atomically and in order if every condition holds.
 *
 * @param showCurrent whether a rejection includes the key whose condition failed
 */
public record BatchRequest(List<BatchOperation> operations, List<BatchCondition> conditions, Boolean showCurrent) {}

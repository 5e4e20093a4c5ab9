package io.raftkv.api.kv;

import java.util.List;

/**
 * The response to {@code POST /batch}.
 *
 * @param revision the revision after the batch
 */
public record BatchResponse(long revision, List<BatchOperationResult> results) {}

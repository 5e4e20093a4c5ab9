package io.raftkv.api.kv;

import java.util.List;

/** @param revision after the batch */
public record BatchResponse(long revision, List<BatchOperationResult> results) {}

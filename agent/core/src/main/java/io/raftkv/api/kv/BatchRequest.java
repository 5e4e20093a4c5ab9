package io.raftkv.api.kv;

import java.util.List;

/**
 * The request body of {@code POST /batch}. The operations are applied atomically and in order if every condition holds.
 *
 * @param showCurrent whether a rejection includes the key whose condition failed
 */
public record BatchRequest(List<BatchOperation> operations, List<BatchCondition> conditions, Boolean showCurrent) {
    /** With this header set to {@code true}, a batch fails with {@code TOO_LARGE} if it risks erasing the revision history. */
    public static final String KEEP_HISTORY_HEADER = "X-Raftkv-Keep-History";
}

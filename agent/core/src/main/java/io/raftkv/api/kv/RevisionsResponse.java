package io.raftkv.api.kv;

/**
 * The response of {@code /admin/revisions}. The optional fields are absent while the revision history is disabled.
 *
 * @param revision the current revision
 * @param oldestRevision the oldest readable revision
 * @param changes the number of stored changes, which occupy {@code bytes} with the values that they replaced
 * @param nestedTransactions whether the etcd API's nested transactions are enabled
 */
public record RevisionsResponse(
        boolean enabled,
        long revision,
        Long oldestRevision,
        Long changes,
        Long bytes,
        Long maxAgeMs,
        Long maxBytes,
        Boolean nestedTransactions) {}

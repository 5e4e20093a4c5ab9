package io.raftkv.api.kv;

import java.util.List;

/**
 * One page of {@code GET /changes}.
 *
 * @param nextAfter the revision up to which the changes are complete, which is the next page's {@code after}
 * @param oldest the oldest readable revision, after which the page starts; absent if the request had {@code after}
 * @param current the state from which the page was read
 */
public record ChangesResponse(
        List<StoredChange> changes, boolean hasMore, long nextAfter, RevisionPoint oldest, RevisionPoint current) {}

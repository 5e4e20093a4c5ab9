package io.raftkv.api.kv;

import java.time.Duration;

/**
 * The body of {@code PUT /admin/revisions}. An absent limit keeps its value.
 *
 * @param revisionAbove a number that all later revisions must exceed, for a migration from etcd
 * @param nestedTransactions true to enable the etcd API's nested transactions now, and not at their first use
 */
public record RevisionSettings(Long maxAgeMs, Long maxBytes, Long revisionAbove, Boolean nestedTransactions) {
    public static final RevisionSettings UNCHANGED = new RevisionSettings(null, null, null, null);
    public static final Duration DEFAULT_MAX_AGE = Duration.ofHours(1);
    public static final long DEFAULT_MAX_BYTES = 1L << 30;
    public static final Duration MAX_AGE_MIN = Duration.ofSeconds(10);
    public static final Duration MAX_AGE_MAX = Duration.ofDays(366);
    public static final long MAX_BYTES_MIN = 1 << 20;
    public static final long MAX_BYTES_MAX = 1L << 40;
}

package io.raftkv.metrics;

/** The outcome of a key-value operation, used as a metric label. */
public enum StorageOutcome {
    CACHE_HIT,
    CACHE_MISS,
    SUCCESS,
    NOT_FOUND,
    CONFLICT,
    ERROR
}

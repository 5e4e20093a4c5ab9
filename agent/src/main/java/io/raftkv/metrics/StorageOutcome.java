package io.raftkv.metrics;

/** How one operation ended. */
public enum StorageOutcome {
    CACHE_HIT,
    CACHE_MISS,
    SUCCESS,
    NOT_FOUND,
    CONFLICT,
    ERROR
}

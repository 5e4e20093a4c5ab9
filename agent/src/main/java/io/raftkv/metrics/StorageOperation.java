package io.raftkv.metrics;

import java.util.EnumSet;
import java.util.Set;

/** The type of a key-value operation, used as a metric label. */
public enum StorageOperation {
    GET(StorageOutcome.CACHE_HIT, StorageOutcome.CACHE_MISS, StorageOutcome.NOT_FOUND, StorageOutcome.ERROR),
    PUT(StorageOutcome.SUCCESS, StorageOutcome.ERROR),
    DELETE(StorageOutcome.SUCCESS, StorageOutcome.NOT_FOUND, StorageOutcome.ERROR),
    LIST(StorageOutcome.SUCCESS, StorageOutcome.ERROR),
    CAS(StorageOutcome.SUCCESS, StorageOutcome.CONFLICT, StorageOutcome.ERROR),
    BATCH(StorageOutcome.SUCCESS, StorageOutcome.CONFLICT, StorageOutcome.ERROR);

    final Set<StorageOutcome> possibleOutcomes;

    StorageOperation(StorageOutcome first, StorageOutcome... others) {
        this.possibleOutcomes = EnumSet.of(first, others);
    }
}

package io.raftkv.ctl.service.repository.monitoring;

import io.raftkv.ctl.service.repository.catalog.CatalogEntry;

/**
 * The value of the {@code kind} label: the requested kind for run metrics, and the backup's actual kind for all other
 * metrics.
 */
public enum BackupMetricKind {
    FULL,
    INCREMENTAL,
    COPY,
    DRILL;

    static BackupMetricKind of(CatalogEntry entry) {
        return entry.parentId().isPresent() ? INCREMENTAL : FULL;
    }
}

package io.raftkv.ctl.service.repository;

/** The label {@code kind}: of a run what it was asked for, of everything else what the backup is. */
public enum BackupMetricKind {
    FULL,
    INCREMENTAL,
    COPY,
    DRILL;

    static BackupMetricKind of(CatalogEntry entry) {
        return entry.parentId().isPresent() ? INCREMENTAL : FULL;
    }
}

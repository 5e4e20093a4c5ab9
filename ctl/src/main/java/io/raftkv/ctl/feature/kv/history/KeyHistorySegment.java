package io.raftkv.ctl.feature.kv.history;

import io.raftkv.backup.TimeCoverage;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Instant;
import java.util.List;

/**
 * A contiguous range of the log to replay.
 *
 * @param archives a full backup and its incremental backups; empty if all data comes from the node
 * @param fromLiveWal whether the node's log follows the archives
 * @param last whether this range reaches the end of the requested period
 */
record KeyHistorySegment(long epoch, List<CatalogEntry> archives, boolean fromLiveWal, boolean last) {
    /** Returns the time of the segment's first state. After a clock was ahead, only the backup's own time is meaningful. */
    Instant startTime(long stampMillis) {
        return Instant.ofEpochMilli(archives.stream()
                .findFirst()
                .map(full -> new BackupChain(List.of(full)).period())
                .filter(TimeCoverage::hasFutureSnapshot)
                .map(TimeCoverage::fromMillis)
                .orElse(stampMillis));
    }
}

package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.service.repository.CatalogEntry;
import java.util.List;

/**
 * A contiguous range of the log to replay.
 *
 * @param archives a full backup and its incremental backups; empty if all data comes from the node
 * @param fromLiveWal whether the node's log follows the archives
 * @param last whether this range reaches the end of the requested period
 */
record KeyHistorySegment(long epoch, List<CatalogEntry> archives, boolean fromLiveWal, boolean last) {}

package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.service.repository.CatalogEntry;
import java.util.List;

/**
 * One log, without a gap.
 *
 * @param archives a full backup and those that continue it; none if all comes from the node
 * @param living whether the log of the node follows
 * @param last whether it leads to the end of the time that is asked for
 */
record KeyHistorySegment(long epoch, List<CatalogEntry> archives, boolean living, boolean last) {}

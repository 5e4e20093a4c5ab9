package io.raftkv.wal;

import java.util.List;

/**
 * An open WAL and the results of its recovery.
 *
 * @param configurations all {@link WalEntryType#CONFIGURATION} entries in the log, oldest first
 * @param tornBytes the size of the removed torn tail, or 0 if the log was intact
 */
public record RecoveredWal(Wal wal, List<WalEntry> configurations, long tornBytes) {}

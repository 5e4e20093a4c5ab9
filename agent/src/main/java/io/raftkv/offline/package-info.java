/**
 * Implements the {@code raftkv-agent offline} commands, which inspect, back up, salvage or recover a stopped node's
 * data directory, or create one from a backup.
 *
 * <p>Like {@code main}, this package wires components together and may depend on all lower layers. Invariants: no agent
 * runs on a directory while a command uses it ({@code DirectoryLock}); read-only commands leave the directory unchanged
 * and rebuild states elsewhere; corruption is reported with file and offset and is never repaired in place
 * ({@code repair} copies the intact data); and only {@code recover} writes to the directory, through
 * {@code node.bootstrap}.
 *
 * <p>The package is single-threaded. See {@code agent/docs/exit-codes.md} for exit codes and
 * {@code runbooks/quorum-loss.md} for the recovery procedure.
 */
package io.raftkv.offline;

/**
 * Contains the commands that create, copy, list, verify, prune, schedule and test backups.
 *
 * <p>A backup is read from a {@link io.raftkv.ctl.service.backup.BackupFetcher} (an agent over HTTP, or a stopped node's
 * data) and written to a {@link io.raftkv.ctl.feature.backup.BackupDestination}. It is verified before it gets its
 * final name. The package {@code io.raftkv.backup} implements the archive format, and {@code service.repository}
 * implements the catalog.
 *
 * <p>{@link io.raftkv.ctl.feature.backup.BackupDrill} restores a backup to an isolated agent and verifies the result.
 * All files are kept in one {@link io.raftkv.ctl.service.backup.TemporaryRestoreDirectory}, which is deleted afterward,
 * or by the next drill if the process is killed. {@code restore keys} uses one too. The agent listens on loopback,
 * allows reads only by its creator, contacts no other agent, ignores this machine's configuration and environment, and
 * exits with this process. Values are never printed.
 *
 * <p>{@link io.raftkv.ctl.service.schedule.BackupSchedule} generates the files for systemd or cron. This package does
 * not run schedules itself.
 */
package io.raftkv.ctl.feature.backup;

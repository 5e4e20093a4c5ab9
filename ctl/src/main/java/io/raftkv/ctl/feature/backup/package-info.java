/**
 * Backups: made, copied, listed, verified, pruned, scheduled, and restored on trial.
 *
 * <p>A backup comes from a {@link io.raftkv.ctl.feature.backup.BackupOrigin} (an agent over HTTP, or the data of a stopped
 * node) and goes to a {@link io.raftkv.ctl.feature.backup.BackupDestination}; it is read back before it gets its name. The
 * archive itself is written and read by the agent's {@code io.raftkv.backup}, the catalogue by {@code repository}.
 *
 * <p>{@link io.raftkv.ctl.feature.backup.BackupDrill} restores a backup into an agent that nobody else hears of, and proves
 * what came back. Everything lies in one {@link io.raftkv.ctl.service.backup.TemporaryRestoreDirectory}, which is gone afterwards however the
 * drill ends; what a killed one leaves, the next one clears away. {@code restore keys} uses one, too. That agent listens on loopback, lets only its maker
 * read, asks no other agent anything, takes nothing from this machine's configuration or environment, and ends with
 * this process. No value is printed.
 *
 * <p>{@link io.raftkv.ctl.service.schedule.BackupSchedule} is what systemd or cron is told, as text. Nothing here runs a
 * schedule.
 */
package io.raftkv.ctl.feature.backup;

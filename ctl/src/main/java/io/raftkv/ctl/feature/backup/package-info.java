/**
 * Contains the command group {@code backup}. Each job has a subpackage: {@code create} takes backups, once or
 * continuously, {@code manage} works on a repository and the backups in it, {@code drill} tests them, and
 * {@code schedule} installs them for systemd or cron. {@code io.raftkv.backup} implements the archive format.
 */
package io.raftkv.ctl.feature.backup;

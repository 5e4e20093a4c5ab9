/** Installs and removes backup schedules and their tokens. {@link io.raftkv.ctl.service.schedule.BackupSchedule} generates the files, and systemd or cron runs them. */
package io.raftkv.ctl.feature.backup.schedule;

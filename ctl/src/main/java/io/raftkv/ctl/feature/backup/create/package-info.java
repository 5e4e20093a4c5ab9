/** Takes backups, once or continuously. A backup is read from a {@link io.raftkv.ctl.service.backup.BackupFetcher}, written to a {@code BackupDestination}, and verified before it gets its final name. */
package io.raftkv.ctl.feature.backup.create;

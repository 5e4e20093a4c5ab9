package io.raftkv.ctl.service.repository.monitoring;

import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;

/**
 * The recorded result of one drill.
 *
 * @param backup the ID of the restored backup
 */
public record RecordedDrill(String backup, BackupCheckResult outcome) {}

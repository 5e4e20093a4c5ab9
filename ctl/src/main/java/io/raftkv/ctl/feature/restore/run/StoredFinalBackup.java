package io.raftkv.ctl.feature.restore.run;

import io.raftkv.command.LogPosition;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.util.List;
import java.util.Optional;

/**
 * A stored final backup.
 *
 * @param arguments the backup's ID or path, followed by the options that a restore needs to read it
 * @param entry empty for a file
 */
record StoredFinalBackup(List<String> arguments, LogPosition last, Optional<CatalogEntry> entry) {}

package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.service.repository.BackupChainLimit;

/** A request for an incremental backup: which backups of this cluster it may continue. */
record IncrementalRequest(String clusterId, long epoch, BackupChainLimit limit) {}

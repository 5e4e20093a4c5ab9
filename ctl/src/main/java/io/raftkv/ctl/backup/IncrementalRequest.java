package io.raftkv.ctl.backup;

import io.raftkv.ctl.repository.BackupChainLimit;

/** A request for an incremental backup: which backups of this cluster it may continue. */
record IncrementalRequest(String clusterId, long epoch, BackupChainLimit limit) {}

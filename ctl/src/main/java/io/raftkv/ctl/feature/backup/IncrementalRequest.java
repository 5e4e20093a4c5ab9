package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.service.repository.BackupChainLimit;

/** A request for an incremental backup, with the criteria that its parent must meet. */
record IncrementalRequest(String clusterId, long epoch, BackupChainLimit limit) {}

package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.catalog.BackupId;

/** The marker of a backup that is in progress or whose writer has died. */
record IncomingBackupMarker(BackupId id, RepositoryLockHolder maker, boolean stale) {}

package io.raftkv.ctl.service.repository;

/** The marker of a backup that is in progress or whose writer has died. */
record IncomingBackupMarker(BackupId id, RepositoryLockHolder maker, boolean stale) {}

package io.raftkv.ctl.service.repository;

/** The mark of a backup being made, or of one whose maker died. */
record IncomingBackupMarker(BackupId id, RepositoryLockHolder maker, boolean stale) {}

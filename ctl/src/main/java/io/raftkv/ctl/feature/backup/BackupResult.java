package io.raftkv.ctl.feature.backup;

import io.raftkv.backup.VerifiedBackup;
import io.raftkv.backup.WrittenArchive;

/** A verified archive. */
record BackupResult(WrittenArchive created, VerifiedBackup verified) {}

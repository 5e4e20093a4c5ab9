package io.raftkv.ctl.feature.backup;

import io.raftkv.backup.VerifiedBackup;
import io.raftkv.backup.WrittenArchive;

/** A newly written archive and the result of its verification. */
record BackupResult(WrittenArchive created, VerifiedBackup verified) {}

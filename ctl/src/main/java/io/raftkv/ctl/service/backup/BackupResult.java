package io.raftkv.ctl.service.backup;

import io.raftkv.backup.VerifiedBackup;
import io.raftkv.backup.WrittenArchive;

/** A newly written archive and the result of its verification. */
public record BackupResult(WrittenArchive created, VerifiedBackup verified) {}

package io.raftkv.ctl.service.repository;

/** @param backup id of the backup that was restored */
public record RecordedDrill(String backup, BackupCheckResult outcome) {}

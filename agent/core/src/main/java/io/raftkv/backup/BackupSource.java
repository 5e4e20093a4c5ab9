package io.raftkv.backup;

import io.raftkv.command.Lineage;
import java.nio.file.Path;

/**
 * Specifies the contents of a backup. The source directories may belong to a running node, provided that the snapshot
 * is not deleted during the backup.
 *
 * @param walDirectory the directory that contains the segments
 * @param end the last entry to include and the state after it: the state that a running node reports, or the snapshot's
 *     state for a snapshot-only backup
 * @param createdBy a human-readable description of the node and binary
 * @param lineage the log's lineage at {@code end}, or {@code null} if it is unknown
 * @param followsStampMillis see {@link BackupManifest#followsStampMillis}
 * @param currentAtMillis see {@link BackupManifest#currentAtMillis}
 */
public record BackupSource(
        BackupStart start,
        Path walDirectory,
        ArchivedStateSummary end,
        String createdBy,
        Lineage lineage,
        Long followsStampMillis,
        Long currentAtMillis) {}

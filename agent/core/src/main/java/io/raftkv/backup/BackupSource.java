package io.raftkv.backup;

import java.nio.file.Path;

/**
 * What goes into a backup. The source directories may belong to a running node, as long as nobody deletes the
 * snapshot in the meantime.
 *
 * @param walDirectory directory of the segments
 * @param end the last entry to include, and the state there: of a running node what it reports of its state. That
 *     of the snapshot for a backup of the snapshot alone
 * @param createdBy the node and program, for people
 */
public record BackupSource(BackupStart start, Path walDirectory, ArchivedState end, String createdBy) {}

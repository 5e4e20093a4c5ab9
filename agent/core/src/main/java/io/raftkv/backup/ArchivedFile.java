package io.raftkv.backup;

/**
 * A file to restore, and its location in the archive.
 *
 * @param pathInArchive the full path under which the content is stored
 * @param entry the file's path relative to the data directory, its size and its digest
 */
public record ArchivedFile(String pathInArchive, BackupFileEntry entry) {}

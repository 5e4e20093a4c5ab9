package io.raftkv.backup;

/**
 * @param pathInArchive of its content, with the leading components
 * @param entry path below the data directory, size and digest
 */
public record ArchivedFile(String pathInArchive, BackupFileEntry entry) {}

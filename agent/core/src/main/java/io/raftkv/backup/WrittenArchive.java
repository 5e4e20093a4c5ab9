package io.raftkv.backup;

import java.nio.file.Path;

/**
 * An archive that has been written and synced to disk, but not yet verified.
 *
 * @param sha256 the file's digest
 */
public record WrittenArchive(Path archive, long sizeBytes, String sha256) {}

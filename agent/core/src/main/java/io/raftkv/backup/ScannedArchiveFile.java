package io.raftkv.backup;

/** The size and digest of a file that was read from an archive. */
record ScannedArchiveFile(long sizeBytes, String sha256) {}

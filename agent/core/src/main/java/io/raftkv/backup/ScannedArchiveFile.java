package io.raftkv.backup;

record ScannedArchiveFile(long sizeBytes, String sha256) {}

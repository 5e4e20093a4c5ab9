package io.raftkv.snapshot;

import io.raftkv.util.Check;

/**
 * A file listed in a snapshot manifest.
 *
 * @param name a plain file name, so that an untrusted archive cannot escape the directory
 * @param sha256 64 hexadecimal digits
 */
public record SnapshotFileEntry(String name, long sizeBytes, String sha256) {
    public SnapshotFileEntry {
        Check.argument(
                name != null
                        && name.matches("[A-Za-z0-9_-][A-Za-z0-9._-]*")
                        && !name.equals(SnapshotManifest.FILE_NAME),
                "not the name of a snapshot's file: %s",
                name);
        Check.argument(sizeBytes >= 0, "negative size of %s", name);
        Check.argument(sha256 != null && sha256.matches("[0-9a-f]{64}"), "not a SHA-256: %s", sha256);
    }
}

package io.raftkv.snapshot;

import java.nio.file.Path;

/**
 * A snapshot under its final name.
 *
 * @param directory {@code snapshots/snapshot-<applied index>}
 * @param manifestSha256 64 hexadecimal digits that identify the entire snapshot, because the manifest lists every
 *     file's digest
 */
public record PublishedSnapshot(Path directory, SnapshotManifest manifest, String manifestSha256) {}

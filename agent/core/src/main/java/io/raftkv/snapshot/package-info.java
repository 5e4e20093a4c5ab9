/**
 * Manages published snapshots. Each is a RocksDB checkpoint with a manifest, in {@code snapshots/snapshot-<applied
 * index>/}.
 *
 * <p>A snapshot exists once its directory has its final name. Before the rename, the files, the manifest and the
 * directory are fsynced, in that order. The manifest records each file's SHA-256, and the index, term and state hash
 * <em>as read from the checkpoint</em>. The format is independent of the Raft engine; see
 * {@code agent/docs/formats/snapshot.md}.
 *
 * <p>This package depends on {@code command}, {@code disk} and {@code api}, and is used by {@code raft}, {@code backup}
 * and {@code node}. It does not need RocksDB, so {@code raftkvctl} can use it.
 */
package io.raftkv.snapshot;

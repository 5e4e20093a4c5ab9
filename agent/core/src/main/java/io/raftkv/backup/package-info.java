/**
 * Writes, verifies and extracts checksummed backup archives.
 *
 * <p>{@link io.raftkv.backup.BackupWriter} packs a published snapshot and the subsequent log into a standard
 * {@code tar.gz}. {@link io.raftkv.backup.BackupVerifier} reads back every byte, and
 * {@link io.raftkv.backup.BackupExtractor} extracts only verified data into a directory. An incremental archive
 * contains only the log after its parent; {@link io.raftkv.backup.RestorePointSearch} verifies such a chain and finds
 * the last entry to restore. Archives can be encrypted ({@link io.raftkv.backup.BackupKey}).
 *
 * <p>Invariants: an archive appears under its final name only after it is complete and synced to disk. Every archive is
 * untrusted input, so names, types, sizes and counts are validated before anything is written, and memory use does not
 * grow with its size. The formats are described in {@code agent/docs/formats/backup.md} and {@code encryption.md}.
 *
 * <p>Threading: each object is confined to one thread, and fsyncs run on a background thread. The package depends on
 * {@code snapshot}, {@code wal}, {@code command}, {@code disk} and {@code api}. It must not depend on RocksDB or the
 * Raft engine, because {@code raftkvctl} uses it.
 */
package io.raftkv.backup;

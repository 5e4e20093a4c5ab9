/**
 * Backups: archives that prove their own content and can be restored.
 *
 * <p>{@link io.raftkv.backup.BackupWriter} puts a published snapshot and the log after it into one {@code tar.gz} that
 * plain {@code tar} opens; {@link io.raftkv.backup.BackupVerifier} reads every byte back;
 * {@link io.raftkv.backup.BackupExtractor} writes what was verified, and nothing else, below a directory. An archive
 * may hold only the log after another one; {@link io.raftkv.backup.RestorePointSearch} verifies such a chain, and finds
 * in it the entry that a restore is to end with. The whole may be encrypted ({@link io.raftkv.backup.BackupKey}).
 *
 * <p>Invariants: an archive exists under its name only when it is whole and forced; an archive is untrusted input,
 * whoever made it, so names, types, sizes and counts are judged before a byte is written, and memory does not grow with
 * it. Bytes are described in {@code agent/docs/formats/backup.md} and {@code encryption.md}.
 *
 * <p>Threads: each object serves one thread; another one forces what was written while more is. Neighbours:
 * {@code snapshot}, {@code wal}, {@code command}, {@code disk}, {@code api}; nothing here reaches RocksDB or the Raft
 * engine, because {@code raftkvctl} runs it.
 */
package io.raftkv.backup;

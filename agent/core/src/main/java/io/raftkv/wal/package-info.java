/**
 * Implements the write-ahead log, which is also the Raft log: an append-only sequence of entries in segment files,
 * fsynced before they are acknowledged.
 *
 * <p>{@link io.raftkv.wal.WalRecovery} is the only source of a writable {@link io.raftkv.wal.Wal}, so the existing tail
 * is always validated before an append. Recovery removes a torn tail. If an invalid record is followed by a record from
 * a later fsync, recovery fails instead and reports the file and offset. The startup rules, {@code raftkvctl} and
 * backups share the read-only {@link io.raftkv.wal.WalScanner} with recovery, so all reach the same verdict.
 * {@link io.raftkv.wal.WalExporter} copies a range. See {@code agent/docs/formats/wal.md} for the format.
 *
 * <p>{@code Wal} serializes mutations. Any thread may read concurrently through {@code WalIndex}, whose lock is never
 * held during disk I/O. One background thread preallocates the spare segment. This package depends only on
 * {@code disk}. Metrics and the engine observe it through {@link io.raftkv.wal.WalListener}.
 */
package io.raftkv.wal;

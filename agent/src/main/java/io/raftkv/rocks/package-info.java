/**
 * Implements the key space on RocksDB.
 *
 * <p>RocksDB's own log is disabled, because the RaftKV WAL makes writes durable. The directory is disposable and is
 * rebuilt at startup from a snapshot and the subsequent log. Changes and the header share one write batch. This package
 * implements the interfaces in {@code store}, depends on {@code disk} and provides checkpoints to {@code snapshot}.
 */
package io.raftkv.rocks;

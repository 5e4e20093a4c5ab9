/**
 * Implements the key space on RocksDB.
 *
 * <p>RocksDB's own log is disabled, because the RaftKV WAL makes writes durable. The directory is disposable and is
 * rebuilt at startup from a snapshot and the subsequent log. Changes and the header share one write batch. This package
 * implements the interfaces in {@code statemachine}, depends on {@code disk} and provides the checkpoints for
 * snapshots.
 */
package io.raftkv.rocks;

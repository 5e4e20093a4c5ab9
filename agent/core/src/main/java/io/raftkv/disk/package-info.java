/**
 * A minimal file system abstraction for durable storage, which lets tests substitute a simulated disk that loses
 * unsynced data.
 *
 * <p>Every caller must follow these rules: fsync a file before acknowledging its content; fsync the directory after a
 * create, rename or delete; never retry a failed fsync, because the page cache is then unreliable; and replace a file
 * only by writing a temporary file and renaming it ({@link io.raftkv.disk.AtomicFile}). The package depends only on
 * {@code util}.
 *
 * <p>Both the agent and {@code raftkvctl} read user-supplied text with {@link io.raftkv.disk.TextFileReader}.
 */
package io.raftkv.disk;

/**
 * Tests real agents on failing disks. {@code DiskProbe} traces and fails system calls through a preloaded library.
 * {@code LoopDisk} provides file systems that fill up, lose power or become read-only, and needs root.
 */
package io.raftkv.it.disk;

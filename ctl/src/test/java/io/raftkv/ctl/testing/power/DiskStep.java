package io.raftkv.ctl.testing.power;

import java.io.Serializable;

/** A recorded step of a process. A handle identifies an open file, whose name may change. */
sealed interface DiskStep extends Serializable {
    record Open(int handle, String path) implements DiskStep {}

    record Write(int handle, long position, byte[] bytes) implements DiskStep {}

    record Truncate(int handle, long sizeBytes) implements DiskStep {}

    record Fsync(int handle, String path) implements DiskStep {}

    record CreateDirectory(String path) implements DiskStep {}

    record Rename(String from, String to) implements DiskStep {}

    record Link(String existing, String link) implements DiskStep {}

    record Delete(String path) implements DiskStep {}

    /** The process has written to standard output. */
    record Report() implements DiskStep {}
}

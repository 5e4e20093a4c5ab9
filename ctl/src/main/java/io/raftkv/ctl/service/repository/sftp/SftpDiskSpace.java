package io.raftkv.ctl.service.repository.sftp;

/** A remote file system's free space and whether it is read-only. */
record SftpDiskSpace(long freeBytes, boolean readOnly) {}

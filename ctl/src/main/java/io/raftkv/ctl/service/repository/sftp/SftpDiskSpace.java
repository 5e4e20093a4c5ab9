package io.raftkv.ctl.service.repository.sftp;

/** How much room there is, and whether anything can be written at all. */
record SftpDiskSpace(long freeBytes, boolean readOnly) {}

package io.raftkv.ctl.sftp;

/** How much room there is, and whether anything can be written at all. */
record SftpDiskSpace(long freeBytes, boolean readOnly) {}

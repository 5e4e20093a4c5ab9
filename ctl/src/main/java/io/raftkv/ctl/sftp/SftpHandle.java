package io.raftkv.ctl.sftp;

/** An open file. */
record SftpHandle(byte[] bytes) {}

package io.raftkv.ctl.service.repository.sftp;

/** A handle to an open file on the SFTP server. */
record SftpHandle(byte[] bytes) {}

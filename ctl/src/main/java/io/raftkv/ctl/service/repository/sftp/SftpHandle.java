package io.raftkv.ctl.service.repository.sftp;

/** An open file. */
record SftpHandle(byte[] bytes) {}
